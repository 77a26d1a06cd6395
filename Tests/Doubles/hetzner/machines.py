"""What the servers of the stand-in are."""
import itertools, json, os, subprocess, tempfile


class Pretence:
    """No machines, at addresses that lead nowhere."""
    numbers = itertools.count(1)

    def address(self, _):
        return f"192.0.2.{next(self.numbers)}"

    start = stop = snapshot = lambda *_: None


def run(*words, input=None):
    return subprocess.run(words, check=True, capture_output=True, text=True, input=input or "").stdout


class Lab:
    """The hosts of a lab. A snapshot is what one wrote over the base system, and lies below what the next ones write."""

    def __init__(self, trivet, name):
        self.place = f"/var/lib/trivet/lab/{name}"
        self.lab = json.load(open(f"{self.place}/lab.json"))
        self.do = lambda verb, *words, **more: run(trivet, "lab", verb, "--name", name, *words, **more)
        self.do("kill", "--all")

    def address(self, name):
        return f"198.18.{self.lab['number']}.{self.lab['hosts'].index(name.split('.')[0]) + 1}"

    def stop(self, name):
        self.do("kill", name.split(".")[0])

    def snapshot(self, name, image):
        place = f"{self.place}/hosts/{name.split('.')[0]}"
        run("umount", f"{place}/root")
        os.rename(f"{place}/upper", f"{self.place}/image-{image}")

    def start(self, order, volumes):
        host = order["name"].split(".")[0]
        place = f"{self.place}/hosts/{host}"
        if order.get("started"):
            return self.do("start", host)
        order["started"] = True
        run("sh", "-c", 'umount "$0/root"; losetup -nO NAME -j "$0/disk" | xargs -r losetup -d', place)
        os.rename(place, tempfile.mkdtemp(dir=self.place))
        for part in ("upper", "work", "root"):
            os.makedirs(f"{place}/{part}")
        layers = [f"{self.place}/image-{order['image']}"] * order["image"].isdigit() + [f"/var/lib/trivet/lab/base/{self.lab['base']}"]
        run("mount", "-t", "overlay", "overlay", "-o", f"lowerdir={':'.join(layers)},upperdir={place}/upper,workdir={place}/work", f"{place}/root")
        # What cloud-init and udev do.
        head, text = order["user_data"].split("\n", 1)
        assert head == "#cloud-config"
        for ending, part in (("", "private"), (".pub", "public")):
            with open(os.open(f"{place}/ssh_host_ed25519_key{ending}", os.O_WRONLY | os.O_CREAT, 0o600), "w") as file:
                file.write(json.loads(text)["ssh_keys"][f"ed25519_{part}"])
        with open(f"{place}/root/usr/lib/tmpfiles.d/volume.conf", "w") as file:
            file.writelines(f"L+ {device} - - - - /dev/vdb\n" for device in volumes[:1])
        self.do("start", host)
        self.do("shell", host, "--", "sh", "-c", "cat > /root/.ssh/authorized_keys", input="\n".join(order["keys"]) + "\n")
