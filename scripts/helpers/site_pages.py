"""MkDocs hooks that add pages from outside docs/ to the site, so that the same links work there and in a clone."""

import posixpath
import re
from pathlib import Path
from typing import Any

from mkdocs.structure.files import File  # type: ignore[import-not-found]

PROJECT = Path(__file__).resolve().parents[2]
EXTRA_PAGES = ["CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md", "bench/README.md"]
# The site's folder for the extra pages.
EXTRA_FOLDER = "project/"
RELATIVE_LINK = re.compile(r"\[(?P<text>[^\]]*)\]\((?P<path>[^):#\s]+)(?P<fragment>#[^)]*)?\)")


def on_files(files: Any, config: Any) -> None:
    for path in EXTRA_PAGES:
        files.append(File.generated(config, EXTRA_FOLDER + path, abs_src_path=str(PROJECT / path)))


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    """Points links at the site's copy of their target. A link to a source file becomes plain text."""
    folder = Path(page.file.abs_src_path).parent

    def rewrite(link: re.Match[str]) -> str:
        path = (folder / link["path"]).resolve().relative_to(PROJECT).as_posix()
        if path in EXTRA_PAGES:
            target = EXTRA_FOLDER + path
        elif path.startswith("docs/"):
            target = path.removeprefix("docs/")
        else:
            return link["text"]
        relative = posixpath.relpath(target, posixpath.dirname(page.file.src_uri) or ".")
        return f"[{link['text']}]({relative}{link['fragment'] or ''})"

    return RELATIVE_LINK.sub(rewrite, markdown)
