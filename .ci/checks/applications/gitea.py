"""Gitea, which uses XORM and the prepared statements of Go's drivers."""
import shutil
import textwrap

from applications.application import ADMIN, PASSWORD, TEXT, Application, expect, keyword
from harness import HOST, require_program

DATABASE_TYPES = {"mysql": "mysql", "postgresql": "postgres"}


class Gitea(Application):
    COLLATION = "utf8mb4_bin"
    LOGGED_ERROR = r"\[[EF]\](?!.*issue does not exist)"  # A notification can come after the deletion of its issue.

    def install(self):
        shutil.copy(require_program("gitea"), self.directory)  # The original may be readable only by root.
        config = self.directory / "custom/conf"
        config.mkdir(parents=True)
        (config / "app.ini").write_text(textwrap.dedent(f"""
            [server]
            HTTP_ADDR = {HOST}
            HTTP_PORT = {self.port}
            DISABLE_SSH = true
            [database]
            DB_TYPE = {DATABASE_TYPES[self.family.name]}
            HOST = {HOST}:{self.database_port}
            NAME = {self.name}
            USER = {self.name}
            PASSWD = {PASSWORD}
            [security]
            INSTALL_LOCK = true
            [indexer]
            ISSUE_INDEXER_TYPE = db
            [cron.update_checker]
            ENABLED = false
            """))
        self.environment["GITEA_WORK_DIR"] = str(self.directory)
        self.execute("./gitea", "migrate")
        self.execute("./gitea", "admin", "user", "create", "--admin", f"--username={ADMIN}", f"--password={PASSWORD}",
                     "--email=admin@example.org")
        output = self.execute("./gitea", "admin", "user", "generate-access-token", f"--username={ADMIN}",
                              "--scopes=all", "--raw")
        self.headers["Authorization"] = f"token {output.split()[-1]}"

    def start(self):
        self.serve("./gitea", "web")

    def version(self):
        return self.get("/api/v1/version")["version"]

    def use(self, round_number):
        word, name = keyword(round_number), f"repository{round_number}"
        repository = f"/api/v1/repos/{ADMIN}/{name}"
        self.post("/api/v1/user/repos", {"name": name, "auto_init": True})
        label = self.post(f"{repository}/labels", {"name": "bug", "color": "#ff0000"})["id"]
        for number in 1, 2:
            issue = self.post(f"{repository}/issues", {"title": TEXT, "labels": [label]})
            expect("the number of the issue", issue["number"], number)
        self.post(f"{repository}/issues/1/comments", {"body": TEXT})
        self.request("PATCH", f"{repository}/issues/1", {"body": word, "state": "closed"})

        issue = self.get(f"{repository}/issues/1")
        expect("the issue", [issue[key] for key in ("title", "body", "state", "comments")], [TEXT, word, "closed", 1])
        expect("the page shows the issue", word in self.get(f"/{ADMIN}/{name}/issues/1"), True)
        found = self.get(f"/api/v1/repos/issues/search?state=all&q={word}")
        expect("the search", [match["id"] for match in found], [issue["id"]])

        self.request("DELETE", f"{repository}/issues/2")
        expect("the deleted issue", self.get(f"{repository}/issues/2"), None)
