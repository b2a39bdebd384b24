"""MediaWiki, which uses PHP's mysqli, named locks and a full-text index."""
from applications.application import ADMIN, PASSWORD, TEXT, Application, expect, keyword
from harness import HOST

PROGRAM = "/usr/share/mediawiki"


class MediaWiki(Application):
    LOGGED_ERROR = r"Error \d+|Exception|Fatal"

    def install(self):
        settings = self.directory / "LocalSettings.php"
        self.environment["MW_CONFIG_FILE"] = str(settings)
        self.execute("php", f"{PROGRAM}/maintenance/install.php", f"--confpath={self.directory}",
                     f"--dbserver={HOST}:{self.database_port}", f"--dbname={self.name}", f"--dbuser={self.name}",
                     f"--dbpass={PASSWORD}", f"--server={self.url}", "--scriptpath=", f"--pass={PASSWORD}",
                     "Wiki", ADMIN)
        with open(settings, "a") as file:  # Debian's default paths are below /var.
            file.write(f"""
                $wgCacheDirectory = '{self.directory}';
                $wgDBerrorLog = 'php://stderr';
                $wgDebugLogGroups = ['exception' => 'php://stderr'];""")
        self.execute("php", f"{PROGRAM}/maintenance/update.php", "--quick")

    def start(self):
        self.serve("php", "-S", f"{HOST}:{self.port}", "-t", PROGRAM)
        login = self._api("clientlogin", username=ADMIN, password=PASSWORD, loginreturnurl=self.url,
                          logintoken=self._token("login"))
        expect("the login", login["status"], "PASS")

    def version(self):
        return self._api("query", meta="siteinfo")["general"]["generator"].split()[-1]

    def use(self, round_number):
        word, token = keyword(round_number), self._token("csrf")
        draft, title = f"Draft{round_number}", f"Page{round_number}"
        text = f"{word} {TEXT} [[Main Page]] [[Category:Rounds]]"
        self._api("edit", title=draft, text=TEXT, token=token)
        self._api("edit", title=draft, text=text, token=token)
        self._api("move", **{"from": draft}, to=title, token=token)
        expect("the revisions", self._revisions(title), [text, text, TEXT])
        expect("the page shows its text", word in self.get(f"/index.php?title={title}"), True)
        found = self._api("query", list="search", srwhat="text", srsearch=word)["search"]
        expect("the search", [page["title"] for page in found], [title])

        self._api("delete", title=title, token=token)
        expect("the deleted revisions", self._revisions(title), [])
        self._api("undelete", title=title, token=token)
        expect("the restored revisions", self._revisions(title), [text, text, TEXT])

    def _revisions(self, title):
        [page] = self._api("query", prop="revisions", titles=title, rvprop="content", rvslots="main",
                           rvlimit="max")["pages"]
        return [revision["slots"]["main"]["content"] for revision in page.get("revisions", [])]

    def _token(self, kind):
        return self._api("query", meta="tokens", type=kind)["tokens"][f"{kind}token"]

    def _api(self, action, **parameters):
        answer = self.post("/api.php", form={"action": action, "format": "json", "formatversion": 2, **parameters})
        expect(f"the error of {action}", answer.get("error"), None)
        return answer[action]
