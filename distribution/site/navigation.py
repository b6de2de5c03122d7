"""A hook of MkDocs that makes the README's table of pages the navigation of the site."""
import pathlib
import re


def on_config(config):
    readme = pathlib.Path(config.docs_dir, 'README.md').read_text(encoding='utf-8')
    table = readme.partition('\n## Documentation\n')[2]
    pages = re.findall(r'^\| \[(.+?)]\(([^)#]+\.md)\)', table, re.MULTILINE)
    config.nav = [{'Overview': 'README.md'}] + [{title: page} for title, page in pages]
