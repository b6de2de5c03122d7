site_name: Natrium
docs_dir: target/pages
site_dir: target/site
use_directory_urls: false
hooks: [navigation.py]
validation:
  anchors: warn
theme:
  name: material
  font: false
  features: [content.code.copy]
markdown_extensions:
  - pymdownx.superfences
  - sane_lists
  - toc:
      permalink: true
