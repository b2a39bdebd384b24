"""ejabberd, which has its own driver in Erlang. Its table of published items has only a nullable unique key."""
import base64
import contextlib
import json
import pathlib
import socket
from xml.etree import ElementTree

from applications.application import PASSWORD, REQUEST_TIMEOUT_SECONDS, TEXT, Application, expect, keyword
from harness import HOST

SCHEMA = pathlib.Path("/usr/share/ejabberd/sql/mysql.sql")
DOMAIN = "localhost"


class Ejabberd(Application):
    LOGGED_ERROR = r"\[(error|critical)\]"

    def install(self):
        self.execute("mariadb", "--no-defaults", f"--host={HOST}", f"--port={self.database_port}",
                     f"--user={self.name}", f"--password={PASSWORD}", self.name, input=SCHEMA.read_text())
        (self.directory / "ejabberd.yml").write_text(json.dumps({
            "hosts": [DOMAIN], "listen": [{"module": "ejabberd_c2s", "ip": HOST, "port": self.port}],
            "acme": {"auto": False}, "registration_timeout": "infinity",
            "default_db": "sql", "auth_method": "sql", "use_cache": False,
            "sql_type": "mysql", "sql_server": HOST, "sql_port": self.database_port, "sql_database": self.name,
            "sql_username": self.name, "sql_password": PASSWORD,
            "modules": {"mod_caps": {}, "mod_disco": {}, "mod_pubsub": {}, "mod_register": {}, "mod_roster": {},
                        "mod_vcard": {"search": True}, "mod_version": {}}}))

    def start(self):
        """Bypasses ejabberdctl, which needs the package's account. A node without a name starts no epmd."""
        program = next(pathlib.Path("/usr/lib").glob("*-linux-*/ejabberd-*"))
        self.environment |= {"ERL_LIBS": str(program.parent), "EJABBERD_CONFIG_PATH": "ejabberd.yml",
                             "EJABBERD_LOG_PATH": "ejabberd.log"}
        self.serve("erl", "-noinput", "-s", "ejabberd")
        with contextlib.closing(XmppClient(self.port, "visitor")) as client:
            self._version = client.query("get", "jabber:iq:version", to=DOMAIN).findtext(".//{*}version")

    def version(self):
        return self._version

    def use(self, round_number):
        word = keyword(round_number)
        with contextlib.closing(XmppClient(self.port, word)) as client:
            self._publish(client, word)
            self._edit_contacts(client)
            client.iq("set", f"<vCard xmlns='vcard-temp'><NICKNAME>{word}</NICKNAME><FN>{TEXT}</FN></vCard>")
            form = f"<x xmlns='jabber:x:data' type='submit'><field var='nick'><value>{word}</value></field></x>"
            found = client.query("set", "jabber:iq:search", form, to=f"vjud.{DOMAIN}")
            expect("the search", [name.text for name in found.findall(".//{*}item/*[@var='fn']/*")], [TEXT])

    @staticmethod
    def _publish(client, node):
        client.pubsub("set", f"<create node='{node}'/>")
        for revision in range(3):  # An item replaces the earlier one with its ID.
            for item in "abc":
                client.pubsub("set", f"<publish node='{node}'><item id='{item}'>"
                                     f"<note xmlns='urn:example'>{TEXT} {revision}</note></item></publish>")
        client.pubsub("set", f"<retract node='{node}'><item id='b'/></retract>")
        items = client.pubsub("get", f"<items node='{node}'/>").findall(".//{*}item")
        expect("the published items", sorted((item.get("id"), item[0].text) for item in items),
               [("a", f"{TEXT} 2"), ("c", f"{TEXT} 2")])

    @staticmethod
    def _edit_contacts(client):
        for contact, group in ("ann", "Work"), ("bob", "Work"), ("ann", "Friends"):
            client.query("set", "jabber:iq:roster", f"<item jid='{contact}@{DOMAIN}'><group>{group}</group></item>")
        client.query("set", "jabber:iq:roster", f"<item jid='bob@{DOMAIN}' subscription='remove'/>")
        groups = client.query("get", "jabber:iq:roster").findall(".//{*}group")
        expect("the groups of the contacts", [group.text for group in groups], ["Friends"])


class XmppClient:
    """Registers a user, logs in, and sends one request at a time (RFC 6120 and XEP-0077)."""

    def __init__(self, port, user):
        self._socket = socket.create_connection((HOST, port), REQUEST_TIMEOUT_SECONDS)
        self._open_stream()
        self.query("set", "jabber:iq:register", f"<username>{user}</username><password>{PASSWORD}</password>")
        credentials = base64.b64encode(f"\0{user}\0{PASSWORD}".encode()).decode()
        answer = self._send(f"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{credentials}</auth>",
                            lambda element: element.tag.endswith(("}success", "}failure")))
        expect("the login", answer.tag.partition("}")[2], "success")
        self._open_stream()
        self.iq("set", "<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/>")

    def close(self):
        self._socket.close()

    def query(self, kind, namespace, content="", to=None):
        return self.iq(kind, f"<query xmlns='{namespace}'>{content}</query>", to)

    def pubsub(self, kind, content):
        return self.iq(kind, f"<pubsub xmlns='http://jabber.org/protocol/pubsub'>{content}</pubsub>",
                       f"pubsub.{DOMAIN}")

    def iq(self, kind, content, to=None):
        address = f"to='{to}'" if to else ""
        answer = self._send(f"<iq id='request' type='{kind}' {address}>{content}</iq>",
                            lambda element: element.get("id") == "request")
        if answer.get("type") != "result":
            raise RuntimeError(f"ejabberd: {ElementTree.tostring(answer, 'unicode')}")
        return answer

    def _open_stream(self):
        self._parser = ElementTree.XMLPullParser()
        self._send(f"<stream:stream to='{DOMAIN}' version='1.0' xmlns='jabber:client'"
                   " xmlns:stream='http://etherx.jabber.org/streams'>",
                   lambda element: element.tag.endswith("}features"))

    def _send(self, text, is_answer):
        self._socket.sendall(text.encode())
        while received := self._socket.recv(65536):
            self._parser.feed(received)
            for _, element in self._parser.read_events():
                if is_answer(element):
                    return element
        raise ConnectionError("ejabberd closed the connection")
