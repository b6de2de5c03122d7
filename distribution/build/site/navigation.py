"""A hook of MkDocs that turns the index of the manual into the navigation of the site."""
import pathlib
import re

MANUAL = 'distribution/docs'


def on_config(config):
    index = pathlib.Path(config.docs_dir, MANUAL, 'README.md').read_text(encoding='utf-8')
    config.nav = [{'Overview': 'README.md'}, {'Contents': f'{MANUAL}/README.md'}]
    for section in index.split('\n## ')[1:]:
        pages = re.findall(r'^\| \[(.+?)]\(([^)#]+\.md)\)', section, re.MULTILINE)
        config.nav.append({section.partition('\n')[0]: [{title: f'{MANUAL}/{page}'} for title, page in pages]})
