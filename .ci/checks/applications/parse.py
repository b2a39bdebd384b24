"""Parse Server, which uses MongoDB's Node.js driver, and a transaction for a batch of requests."""
import json
import shutil
import urllib.parse

from applications.application import PASSWORD, TEXT, Application, expect, keyword
from harness import HOST, require_program

NOTES = "/parse/classes/Note"


class Parse(Application):
    LOGGED_ERROR = r'"level":"error"|Mongo\w*Error'

    def install(self):
        """Only writes the configuration. Parse Server creates its collections and indexes when it starts."""
        modules = require_program("parse-server").resolve().parents[2]  # They may be readable only by root.
        shutil.copytree(modules, self.directory / "node_modules", symlinks=True)
        (self.directory / "config.json").write_text(json.dumps({
            "appId": self.name, "masterKey": PASSWORD, "host": HOST, "port": self.port,
            "serverURL": f"{self.url}/parse", "jsonLogs": True,
            "databaseURI": f"mongodb://{self.name}:{PASSWORD}@{HOST}:{self.database_port}/{self.name}"}))
        self.headers |= {"X-Parse-Application-Id": self.name, "X-Parse-Master-Key": PASSWORD}

    def start(self):
        self.serve("node", "node_modules/.bin/parse-server", "config.json")

    def version(self):
        return self.get("/parse/serverInfo")["parseServerVersion"]

    def use(self, round_number):
        word, login = keyword(round_number), {"username": f"user{round_number}", "password": PASSWORD}
        user = self.post("/parse/users", login)["objectId"]
        expect("the login", self.post("/parse/login", login)["objectId"], user)
        author = {"__type": "Pointer", "className": "_User", "objectId": user}
        kept, deleted = (self._in_transaction("POST", NOTES, {"text": TEXT, "tag": word, "likes": 0, "author": author})
                         ["objectId"] for _ in range(2))
        like = {"likes": {"__op": "Increment", "amount": 1}}
        for _ in range(5):
            self._in_transaction("PUT", f"{NOTES}/{kept}", like)
            self.request("PUT", f"{NOTES}/{kept}", like)

        note = self.get(f"{NOTES}/{kept}?include=author")
        expect("the note", (note["text"], note["likes"], note["author"]["username"]), (TEXT, 10, login["username"]))
        expect("the search", self._search(word), {kept, deleted})

        self.request("DELETE", f"{NOTES}/{deleted}")
        expect("the remaining notes", self._search(word), {kept})

    def _in_transaction(self, method, path, body):
        """Sends a batch of one request. Parse Server would run several in parallel, which no session supports."""
        [answer] = self.post("/parse/batch", {"transaction": True,
                                              "requests": [{"method": method, "path": path, "body": body}]})
        expect(f"the error of {method} {path}", answer.get("error"), None)
        return answer["success"]

    def _search(self, word):
        query = urllib.parse.urlencode({"where": json.dumps({"tag": word})})
        return {note["objectId"] for note in self.get(f"{NOTES}?{query}")["results"]}
