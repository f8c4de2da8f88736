#!/usr/bin/env python3
"""Updates the rules of time zones that the programs embed:  scripts/release/zones.py [--check]

The rules come from the package tzdata, in which Python's maintainers publish each release of IANA's database.
With --check, the script changes nothing, and fails if there is a newer release.
"""

import argparse
import pathlib
import subprocess
import sys
import tempfile
import zipfile

ARCHIVE = pathlib.Path(__file__).resolve().parents[2] / "internal/zones/zoneinfo.zip"
VERSION = "+VERSION"  # the file that names the release


def newest() -> dict[str, bytes]:
    """Returns the files of the newest release by their names: the zones, and VERSION."""
    with tempfile.TemporaryDirectory() as folder:
        pip = [sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check"]
        subprocess.run([*pip, "download", "--only-binary", ":all:", "--dest", folder, "tzdata"], check=True)
        with zipfile.ZipFile(next(pathlib.Path(folder).glob("tzdata-*.whl"))) as wheel:
            names = wheel.read("tzdata/zones").decode().split()
            files = {name: wheel.read(f"tzdata/zoneinfo/{name}") for name in names}
            files[VERSION] = wheel.read("tzdata/zoneinfo/tzdata.zi").split()[2]  # it begins with "# version 2026f"
    return files


def write(files: dict[str, bytes]) -> None:
    with zipfile.ZipFile(ARCHIVE, "w") as archive:
        for name, data in sorted(files.items()):
            archive.writestr(zipfile.ZipInfo(name), data, zipfile.ZIP_DEFLATED)  # ZipInfo has a fixed time


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true")
    check = parser.parse_args().check
    files = newest()
    with zipfile.ZipFile(ARCHIVE) as archive:
        ours = archive.read(VERSION).decode()
    theirs = files[VERSION].decode()
    if theirs <= ours:
        print(f"the rules of time zones are current: {ours}")
    elif check:
        sys.exit(
            f"the programs have the time zone rules of {ours}, but {theirs} is out: "
            "run scripts/run/sam.sh python scripts/release/zones.py, and commit the result"
        )
    else:
        write(files)
        print(f"updated the rules of time zones from {ours} to {theirs}")


if __name__ == "__main__":
    main()
