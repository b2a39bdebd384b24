"""Keycloak, which uses Liquibase, Hibernate and the JDBC driver that it ships for the engine."""
import shutil

from applications.application import ADMIN, PASSWORD, TEXT, Application, expect, keyword
from harness import HOST, require_program, sql

REALM = "/admin/realms/shop"


class Keycloak(Application):
    LOGGED_ERROR = r" ERROR |SQL\w*Exception|SQL Error"

    def install(self):
        """Only selects the driver. Keycloak creates its tables when it starts."""
        shutil.copytree(require_program("kc.sh").resolve().parent.parent, self.directory, dirs_exist_ok=True)
        [[engine]] = sql(self.database_port, "SELECT VERSION()")
        self.environment["JAVA_OPTS_APPEND"] = "-XX:TieredStopAtLevel=1"  # leaves more CPU time for the cluster
        self.execute("bin/kc.sh", "build", "--db=mariadb" if "MariaDB" in engine else "--db=mysql")

    def start(self):
        self.serve("bin/kc.sh", "start", "--optimized", "--cache=local", "--hostname-strict=false",
                   "--http-enabled=true", f"--http-host={HOST}", f"--http-port={self.port}",
                   f"--db-url-host={HOST}", f"--db-url-port={self.database_port}", f"--db-url-database={self.name}",
                   f"--db-username={self.name}", f"--db-password={PASSWORD}",
                   f"--bootstrap-admin-username={ADMIN}", f"--bootstrap-admin-password={PASSWORD}")
        self._authorize()
        self.post("/admin/realms", {"realm": "shop", "enabled": True, "eventsEnabled": True})

    def version(self):
        self._authorize()
        return self.get("/admin/serverinfo")["systemInfo"]["version"]

    def use(self, round_number):
        self._authorize()
        word, name = keyword(round_number), f"user{round_number}"
        self.post(f"{REALM}/users", {"username": name, "enabled": True,
                                     "credentials": [{"type": "password", "value": PASSWORD}]})
        [user] = self.get(f"{REALM}/users?exact=true&username={name}")
        path = f"{REALM}/users/{user['id']}"
        self.request("PUT", path, {"firstName": "Zoë", "lastName": word, "email": f"{name}@example.org"})
        description = TEXT.replace("😀", "")  # Keycloak declares this column as utf8mb3.
        self.post(f"{REALM}/roles", {"name": word, "description": description})
        self.post(f"{path}/role-mappings/realm", [self.get(f"{REALM}/roles/{word}")])
        self._log_in("shop", name)

        self.post(f"{REALM}/clear-realm-cache")  # The following reads must reach the database.
        self.post(f"{REALM}/clear-user-cache")
        roles = {role["name"]: role["description"] for role in self.get(f"{path}/role-mappings/realm")}
        expect("the user's role", roles.get(word), description)
        expect("the events", [event["type"] for event in self.get(f"{REALM}/events?user={user['id']}")], ["LOGIN"])
        expect("the search", [found["username"] for found in self.get(f"{REALM}/users?search={word}")], [name])

        self.request("DELETE", path)
        expect("the deleted user", self.get(path), None)

    def _authorize(self):
        """Renews the administrator's token, which lasts for one minute."""
        self.headers["Authorization"] = f"Bearer {self._log_in('master', ADMIN)}"

    def _log_in(self, realm, user):
        return self.post(f"/realms/{realm}/protocol/openid-connect/token", form={
            "grant_type": "password", "client_id": "admin-cli", "username": user, "password": PASSWORD})["access_token"]
