"""The PHP programs that page-time.py measures. Each instance has its own database and account."""
import itertools
import pathlib
import re
import shutil
import sys

from harness import BENCH, CHECKOUT, HOST, run, sql

sys.path.append(str(CHECKOUT / ".ci/checks"))  # contains the applications

from applications.application import ADMIN, PASSWORD, Application, expect
from applications.families import MySql
from applications.mediawiki import MediaWiki

WORDPRESS = pathlib.Path("/usr/share/wordpress")
ARTICLE = "".join(f"== Section {n} ==\n{'Some text. ' * 40}[[Topic {n}]] [[Category:Topics]]\n" for n in range(10))


class Blog(Application):
    """A running WordPress with its first post, and an anonymous reader."""

    LOGGED_ERROR = r"WordPress database error|Fatal"

    def __init__(self, testbed, port):
        super().__init__(testbed, MySql(), port, f"blog_{port}")
        self.create_database()
        self.install()
        self.start()

    def install(self):
        shutil.copytree(WORDPRESS, self.directory, dirs_exist_ok=True, ignore_dangling_symlinks=True,
                        ignore=shutil.ignore_patterns("wp-config.php", ".htaccess"))
        settings = {"DB_HOST": f"{HOST}:{self.database_port}", "DB_NAME": self.name, "DB_USER": self.name,
                    "DB_PASSWORD": PASSWORD, "DB_CHARSET": "utf8mb4", "DISABLE_WP_CRON": 1,
                    "WP_HTTP_BLOCK_EXTERNAL": 1}
        (self.directory / "wp-config.php").write_text("\n".join([
            "<?php", *(f"define('{name}', '{value}');" for name, value in settings.items()),
            "$table_prefix = 'wp_';", "require_once ABSPATH . 'wp-settings.php';"]))

    def start(self):
        self.serve("php", "-S", f"{HOST}:{self.port}", "-t", self.directory)
        self.post("/wp-admin/install.php?step=2", form={
            "weblog_title": "Blog", "user_name": ADMIN, "admin_password": PASSWORD, "admin_password2": PASSWORD,
            "pw_weak": 1, "admin_email": "admin@example.org"})

    def version(self):
        return re.search(r'content="WordPress ([\d.]+)', self.get("/"))[1]

    def use(self, round_number):
        self.view()

    def view(self):
        expect("the page shows the post", "Hello world" in self.get("/"), True)


class Wiki(MediaWiki):
    """A running MediaWiki with one article, and a user who is logged in."""

    def __init__(self, testbed, port):
        super().__init__(testbed, MySql(), port, f"wiki_{port}")
        self.create_database()
        self.install()
        with open(self.environment["MW_CONFIG_FILE"], "a") as file:
            file.write("\n$wgJobRunRate = 0;\n")  # Otherwise the views would run the jobs of earlier saves.
        self.start()
        self._csrf_token, self._edits = self._token("csrf"), itertools.count()
        self.save()

    def view(self):
        expect("the page shows its text", "Section 9" in self.get("/index.php?title=Article"), True)

    def save(self):
        edit = self._api("edit", title="Article", text=f"{ARTICLE}Edit {next(self._edits)}", token=self._csrf_token)
        expect("the save made a revision", "newrevid" in edit, True)


class ShortConnections:
    """A script that opens one connection after another."""

    def __init__(self, testbed, port):
        self.name, self.database_port = f"shop_{port}", port
        MySql().create_database(port, self.name, Application.COLLATION)
        sql(port, f"USE {self.name}; CREATE TABLE items (id INT PRIMARY KEY, amount INT); INSERT items VALUES (1, 7)")

    def rate(self, seconds, *options):
        """Returns the connections per second. The only option is "tls"."""
        return float(run("php", BENCH / "short-connections.php", HOST, self.database_port, self.name, PASSWORD,
                         self.name, seconds, *options))
