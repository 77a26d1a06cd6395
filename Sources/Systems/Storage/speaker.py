"""Speaks with Ceph's monitors: orders come on standard input, answers go to standard output, both in JSON."""
import base64, hashlib, json, os, sys
import rados
speech = json.load(sys.stdin)
patience = str(speech["patience"])
settings = {"client_mount_timeout": patience, "rados_mon_op_timeout": "45", "log_to_stderr": "false"}
cluster = rados.Rados(name=speech["user"], conffile="/etc/ceph/ceph.conf", conf=settings)
status = 0
try:
    cluster.connect()
    answers = []
    for order in speech["orders"]:
        if "only_at" in order:
            address: str = order.pop("only_at") + ":"
            dump: bytes = cluster.mon_command(json.dumps({"prefix": "osd dump", "format": "json"}), b"")[1]
            there: set[str] = {str(osd["osd"]) for osd in json.loads(dump or "{}").get("osds", []) if osd["public_addr"].startswith(address)}
            order["ids"] = [osd for osd in order["ids"] if osd in there]
        code, output, words = cluster.mon_command(json.dumps(order), b"")
        if order["prefix"] == "auth ls" and code == 0:
            users = json.loads(output)["auth_dump"]
            for user in users:
                user["key"] = hashlib.sha256(user["key"].encode()).hexdigest()
            output = json.dumps(users).encode()
        if order["prefix"] == "mon getmap":
            output = base64.b64encode(output)
        answers.append({"status": code, "output": output.decode(), "words": words})
    print(json.dumps(answers))
except rados.Error as error:
    print(error, file=sys.stderr)
    status = 75
sys.stdout.flush()
os._exit(status)
