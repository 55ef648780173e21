"""Tests a release's page and install script, and the origin that a build records."""
import hashlib
import os
import platform
import re
import subprocess
import zipfile
from pathlib import Path

import pytest

import release

ROOT = Path(__file__).resolve().parent.parent
PROJECT = "https://example.org/somebody/swarmperf"
VERSION = release.version()
ARCHIVES = {processor: f"swarmperf-{VERSION}-linux-{processor}.tar.xz" for processor in ("x86_64", "aarch64")}
ARCHIVE = ARCHIVES.get(platform.machine(), "")
ARM64_NAMES = [ARCHIVES["aarch64"], "swarmperf_1.2.3_arm64.deb", "swarmperf-1.2.3-py3-none-linux_aarch64.whl", "swarmperf-linux-arm64-1.2.3.tgz",
               "libswarmperf-dev_1.2.3_arm64.deb"]
NAMES = [ARCHIVES["x86_64"], "swarmperf_1.2.3_amd64.deb", "swarmperf-1.2.3-py3-none-linux_x86_64.whl", "swarmperf-linux-x64-1.2.3.tgz",
         "libswarmperf-dev_1.2.3_amd64.deb", "swarmperf-1.2.3.tgz", *ARM64_NAMES]


def run(*command, **options):
    return subprocess.run([str(word) for word in command], capture_output=True, text=True, **options)


@pytest.fixture
def packages(tmp_path):
    """Creates archives that contain a program that prints its first argument, and a file that names the processor. The other packages are
    empty."""
    folder = tmp_path / "packages"
    folder.mkdir()
    for name in NAMES:
        (folder / name).touch()
    program = tmp_path / "swarmperf-1.2.3/bin/swarmperf"
    program.parent.mkdir(parents=True)
    program.write_text('#!/bin/sh\necho "called $1"\n')
    program.chmod(0o755)
    for processor, name in ARCHIVES.items():
        program.with_name("processor").write_text(processor)
        assert run("tar", "-cJf", folder / name, "-C", tmp_path, "swarmperf-1.2.3").returncode == 0
    return folder


def test_the_version_is_the_same_everywhere():
    number = release.version()
    assert run(ROOT / "packaging/release.py", "--version", f"v{number}").stdout == f"{number}\n"
    refused = run(ROOT / "packaging/release.py", "--version", "v0.0.1")
    assert refused.returncode == 1 and f"the tag v{number} releases it" in refused.stderr


def test_the_page_names_every_file_and_links_to_the_repository(packages):
    release.write(packages, PROJECT)
    page = (packages / "RELEASE.md").read_text()
    for name in NAMES:
        assert f"`{name}`" in page
    address = f"{PROJECT}/releases/download/v{release.version()}"
    assert f"curl -fsSL {address}/install.sh | sh" in page
    assert all(link.startswith("https://") for link in re.findall(r"\]\(([^)]+)\)", page))
    assert not re.search(r"@\w+@", (packages / "install.sh").read_text())
    checked = run("sha256sum", "--check", "SHA256SUMS", cwd=packages)
    assert checked.returncode == 0 and sorted(checked.stdout.splitlines()) == sorted(f"{name}: OK" for name in [*NAMES, "install.sh"])


def install_on(machine, packages, folder):
    (folder / "uname").write_text(f"#!/bin/sh\necho {machine}\n")
    (folder / "uname").chmod(0o755)
    return run("sh", packages / "install.sh", env={"HOME": str(folder), "PATH": f"{folder}:{os.environ['PATH']}"})


def test_the_script_installs_the_archive_for_this_processor(packages, tmp_path):
    release.write(packages, "")
    for processor in ARCHIVES:
        assert install_on(f"Linux {processor}", packages, tmp_path).returncode == 0
        assert (tmp_path / ".local/share/swarmperf/bin/processor").read_text() == processor
    assert "no archive for Darwin arm64" in install_on("Darwin arm64", packages, tmp_path).stderr


def test_a_release_has_all_packages_of_a_processor_or_none(packages, tmp_path):
    (packages / ARM64_NAMES[1]).unlink()
    with pytest.raises(SystemExit, match=r"for arm64, but no swarmperf_\*_arm64.deb"):
        release.write(packages, "")
    for name in ARM64_NAMES:
        (packages / name).unlink(missing_ok=True)
    release.write(packages, "")
    assert "no archive for Linux aarch64" in install_on("Linux aarch64", packages, tmp_path).stderr


@pytest.mark.parametrize("processor", ARCHIVES)
def test_a_wheel_is_tagged_with_its_archives_processor(packages, tmp_path, processor):
    name = run(ROOT / "packaging/wheel.py", packages / ARCHIVES[processor], tmp_path).stdout.strip()
    assert name == f"swarmperf-{VERSION}-py3-none-manylinux2014_{processor}.musllinux_1_1_{processor}.whl"
    assert f"Tag: py3-none-musllinux_1_1_{processor}\n" in zipfile.Path(tmp_path / name, f"swarmperf-{VERSION}.dist-info/WHEEL").read_text()


def test_the_script_installs_the_archive_without_root(packages, tmp_path):
    release.write(packages, "")
    home = tmp_path / "a home"
    home.mkdir()
    for _ in "first", "over the one that is there":
        result = run("sh", packages / "install.sh", env={"HOME": str(home), "PATH": os.environ["PATH"]})
        assert result.returncode == 0, result.stderr
        assert result.stdout.startswith("called --version\n") and f'export PATH="{home}/.local/bin:$PATH"' in result.stdout
    assert run(home / ".local/bin/swarmperf", "again").stdout == "called again\n"
    assert [path.name for path in (home / ".local/share").iterdir()] == ["swarmperf"]


def test_the_script_only_replaces_an_earlier_installation(packages, tmp_path):
    release.write(packages, "")
    target = tmp_path / ".local/share/swarmperf"
    for name in "environment", "bin/mine":
        (target / name).mkdir(parents=True)
    refused = install_on("Linux x86_64", packages, tmp_path)
    assert refused.returncode == 1 and "isn't part of an earlier installation" in refused.stderr and (target / "bin/mine").is_dir()
    (target / "bin").rename(target / "my bin")
    for _ in "first", "over the one that is there":
        assert install_on("Linux x86_64", packages, tmp_path).returncode == 0
        assert sorted(os.listdir(target)) == ["bin", "environment", "my bin"]


def test_the_script_installs_into_a_bin_folder_that_is_a_link(packages, tmp_path):
    release.write(packages, "")
    (tmp_path / "tools").mkdir()
    (tmp_path / "dotfiles/bin").mkdir(parents=True)
    (tmp_path / "tools/bin").symlink_to("../dotfiles/bin")
    result = run("sh", packages / "install.sh", "tools", cwd=tmp_path, env={"HOME": str(tmp_path), "PATH": os.environ["PATH"]})
    assert result.returncode == 0 and f'export PATH="{tmp_path}/tools/bin:$PATH"' in result.stdout, result.stderr
    assert run(tmp_path / "tools/bin/swarmperf", "again").stdout == "called again\n"


def test_the_script_refuses_an_archive_with_a_wrong_checksum(packages, tmp_path):
    release.write(packages, "")
    checksum = hashlib.sha256((packages / ARCHIVE).read_bytes()).hexdigest()
    assert checksum in (packages / "install.sh").read_text()
    (packages / ARCHIVE).write_bytes(b"something else")
    result = run("sh", packages / "install.sh", tmp_path / "tools", env={"HOME": str(tmp_path), "PATH": os.environ["PATH"]})
    assert result.returncode == 1 and "another checksum" in result.stderr
    assert not list((tmp_path / "tools/bin").iterdir()) and not list((tmp_path / "tools/share").iterdir())


@pytest.fixture
def clone(tmp_path):
    """Returns a repository and two functions: one makes a commit, and the other returns the origin that a build would record."""
    git = ["git", "-C", tmp_path, "-c", "user.name=t", "-c", "user.email=t@example.org"]
    run("git", "init", "-q", tmp_path)

    def commit():
        assert run(*git, "commit", "-q", "--allow-empty", "-m", "more").returncode == 0
        return run(*git, "rev-parse", "HEAD").stdout.strip()

    def recorded_origin(address=None):
        if address is not None:
            run(*git, "config", "remote.origin.url", address)
        file = tmp_path / "built_from.cpp"
        assert run("cmake", "-D", f"SOURCE={tmp_path}", "-D", f"FILE={file}", "-P", ROOT / "cmake/built_from.cmake").returncode == 0
        return re.findall(r'"([^"]*)"', file.read_text().split("built_from = ")[1])
    return tmp_path, commit, recorded_origin


@pytest.mark.parametrize("origin, address", [
    ("https://example.org/a/b.git", "https://example.org/a/b.git"),
    ("https://me:p@ss@example.org/a/b?token=1", "https://example.org/a/b"),
    ("git@example.org:a/b.git", "https://example.org/a/b.git"),
    ("ssh://git@example.org:2222/a/b.git", "https://example.org/a/b.git"),
    ("http://127.0.0.1:8080/a/b", ""), ("ssh://git@localhost/a/b", ""),
    ("/a/path", ""), ("file:///a/path", ""), ("../a", ""), ("https://example.org/$(id)", ""), ("", "")])
def test_a_build_records_its_origin_without_credentials(clone, origin, address):
    _, commit, recorded_origin = clone
    first = commit()
    assert recorded_origin(origin) == [address, first if address else ""]


def test_a_build_names_a_commit_that_others_can_fetch(clone):
    folder, commit, recorded_origin = clone
    published = commit()
    run("git", "-C", folder, "update-ref", "refs/remotes/origin/main", published)
    commit()
    assert recorded_origin("https://example.org/a/b") == ["https://example.org/a/b", published]
    assert recorded_origin("/a/path") == ["", published]
