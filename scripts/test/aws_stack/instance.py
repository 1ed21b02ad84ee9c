"""An EC2 instance of the one-node stack: its user data runs as root in bubblewrap, with its own /etc, /opt and /var."""

import base64
import os
import shutil
import subprocess
import sys

from aws_stack.account import STAND_INS, TOOLS
from server_process import ROOT, until


class Instance:
    def __init__(self, test):
        self.test, self.ec2, self.signal, self.volume = test, test.ec2, None, None
        launch = test.properties("LaunchTemplate")["LaunchTemplateData"]
        self.launch_template = launch
        [subnet] = test.properties("Node")["VPCZoneIdentifier"]
        [described] = self.ec2.run_instances(
            ImageId=launch["ImageId"], SubnetId=subnet, MinCount=1, MaxCount=1
        )["Instances"]
        self.id, self.interface = described["InstanceId"], test.resources["Interface"]
        self.root, self.volumes = test.directory / self.id, test.directory / "volumes"
        self.create_root(base64.b64decode(launch["UserData"]))
        test.cloud.hooks |= {"AttachVolume": self.attach, "SignalResource": self.receive_signal}

        role = test.resources["NodeRole"]
        variables = test.cloud.environment(role) | {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin"}
        variables["ZONE"] = described["Placement"]["AvailabilityZone"]
        self.update_role()
        command = [
            "bwrap",
            "--die-with-parent",
            "--unshare-pid",
            "--cap-add",
            "ALL",
            "--bind",
            self.root,
            "/",
        ]
        for path in (
            "/usr",
            "/bin",
            "/sbin",
            "/lib",
            "/lib64",
            "/etc/alternatives",
            ROOT,
            TOOLS.parent.resolve(),
            sys.base_prefix,
        ):
            command += ["--ro-bind-try", path, path]
        command += [
            "--proc",
            "/proc",
            "--dev",
            "/dev",
            "--bind",
            self.root / "disks",
            "/dev/disk/by-id",
        ]
        command += [
            "--bind",
            self.root / "commands",
            "/usr/local/bin",
            "--bind",
            self.volumes,
            "/mnt",
            "--chdir",
            "/",
            "bash",
        ]
        self.shell = subprocess.Popen(
            command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        test.addCleanup(self.power_off)
        self.log = self.run("bash /user-data; cat /var/log/sigyn-start.log")

    def update_role(self):
        self.test.cloud.statements[self.test.resources["NodeRole"]] = [
            statement
            for policy in self.test.properties("NodeRole")["Policies"]
            for statement in policy["PolicyDocument"]["Statement"]
        ]

    def create_root(self, user_data):
        self.volumes.mkdir(exist_ok=True)
        for name in (
            "etc/systemd/system",
            "var/lib/cloud/data",
            "var/log",
            "var/tmp",
            "tmp",
            "run",
            "disks",
            "commands",
        ):
            (self.root / name).mkdir(parents=True)
        for name in "tmp", "var/tmp":
            (self.root / name).chmod(0o1777)
        shutil.copytree("/etc/pam.d", self.root / "etc/pam.d")
        shutil.copytree(
            "/etc/security", self.root / "etc/security", ignore=shutil.ignore_patterns("opasswd")
        )
        shutil.copy("/etc/mke2fs.conf", self.root / "etc")
        (self.root / "etc/passwd").write_text("root:x:0:0::/root:/bin/bash\n")
        (self.root / "etc/group").write_text("root:x:0:\n")
        (self.root / "var/lib/cloud/data/instance-id").write_text(self.id)
        (self.root / "user-data").write_bytes(user_data)
        shutil.copy(self.test.directory / "bin/aws-alone", self.root / "commands/aws")
        for name in "cloud-init", "journalctl", "mount", "shutdown", "systemctl":
            (self.root / "commands" / name).symlink_to(STAND_INS / "machine")

    def attach(self, request):
        self.volume = request["VolumeId"]
        image = self.volumes / self.volume
        image.touch()
        os.truncate(image, 256 << 20)
        os.link(
            image,
            self.root / f"disks/nvme-Amazon_Elastic_Block_Store_{self.volume.replace('-', '')}",
        )

    def receive_signal(self, request):
        self.signal = request["Status"]
        return "<SignalResourceResponse/>"

    def run(self, script):
        """Returns the output of a script, which must succeed."""
        status, output = self.execute(script)
        self.test.assertEqual(status, 0, output)
        return output

    def execute(self, script):
        print(
            f"({script}) </dev/null >/run/output 2>&1; echo $?", file=self.shell.stdin, flush=True
        )
        return int(self.shell.stdout.readline()), (self.root / "run/output").read_text()

    def power_off(self):
        """Kills every process, without a flush."""
        if self.shell.returncode is None:
            self.shell.communicate("exit\n")

    def terminate(self):
        self.power_off()
        until(lambda: not subprocess.check_output(["ss", "-Hltn", "sport = :3100"]))
        self.ec2.detach_volume(VolumeId=self.volume, InstanceId=self.id, Device="/dev/sdf")
        [interface] = self.ec2.describe_network_interfaces(NetworkInterfaceIds=[self.interface])[
            "NetworkInterfaces"
        ]
        self.ec2.detach_network_interface(AttachmentId=interface["Attachment"]["AttachmentId"])
        self.ec2.terminate_instances(InstanceIds=[self.id])
