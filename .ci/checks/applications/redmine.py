"""Redmine, which uses Rails with the driver mysql2. Its installer replays about 300 migrations."""
import json
import secrets
import shutil

from applications.application import ADMIN, PASSWORD, TEXT, Application, expect, keyword
from harness import HOST

PROGRAM = "/usr/share/redmine"
ENABLE_API = f"""
    Setting.rest_api_enabled = '1'
    admin = User.find_by_login('{ADMIN}')
    admin.update!(must_change_passwd: false)
    puts Redmine::VERSION.to_a.join('.'), admin.api_key"""


class Redmine(Application):
    LOGGED_ERROR = r"Mysql2::|StatementInvalid"

    def install(self):
        # Redmine writes into its own directory. The ignored names are Debian's links to /etc and /var.
        shutil.copytree(PROGRAM, self.directory, symlinks=True, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("instances", "database.yml", "Gemfile.lock"))
        (self.directory / "Gemfile.local").write_text("gem 'mysql2'\ngem 'webrick'\n")
        config = self.directory / "instances/default/config"
        config.mkdir(parents=True)
        (config / "secret_key.txt").write_text(secrets.token_hex())
        (config / "database.yml").write_text(json.dumps({"production": {
            "adapter": "mysql2", "host": HOST, "port": self.database_port, "database": self.name,
            "username": self.name, "password": PASSWORD, "encoding": "utf8mb4"}}))
        self.environment |= {"RAILS_ENV": "production", "REDMINE_LANG": "en"}
        self.execute("ruby", "bin/rake", "db:migrate")
        self.execute("ruby", "bin/rake", "redmine:load_default_data")
        *_, self._version, key = self.execute("ruby", "bin/rails", "runner", ENABLE_API).split()
        self.headers["X-Redmine-API-Key"] = key

    def start(self):
        self.serve("ruby", "bin/rails", "server", "--using=webrick", f"--binding={HOST}", f"--port={self.port}",
                   "--log-to-stdout")

    def version(self):
        return self._version

    def use(self, round_number):
        word, project = keyword(round_number), f"project{round_number}"
        self.post("/projects.json", {"project": {"name": project, "identifier": project}})
        parent = self._create_issue(project)
        child = self._create_issue(project, parent_issue_id=parent)
        self.request("PUT", f"/issues/{parent}.json", {"issue": {"description": word, "notes": TEXT}})
        activity = self.get("/enumerations/time_entry_activities.json")["time_entry_activities"][0]["id"]
        self.post("/time_entries.json", {"time_entry": {"issue_id": child, "hours": 1.5, "activity_id": activity}})

        issue = self.get(f"/issues/{parent}.json?include=journals")["issue"]
        expect("the issue", (issue["subject"], issue["description"], issue["total_spent_hours"]), (TEXT, word, 1.5))
        expect("the notes", [entry["notes"] for entry in issue["journals"] if entry["notes"]], [TEXT])
        expect("the page shows the issue", word in self.get(f"/issues/{parent}"), True)
        expect("the search", [found["id"] for found in self.get(f"/search.json?q={word}")["results"]], [parent])

        self.request("DELETE", f"/issues/{child}.json")
        remaining = self.get(f"/projects/{project}/issues.json")["issues"]
        expect("the remaining issues", [issue["id"] for issue in remaining], [parent])

    def _create_issue(self, project, **fields):
        return self.post(f"/projects/{project}/issues.json", {"issue": {"subject": TEXT, **fields}})["issue"]["id"]
