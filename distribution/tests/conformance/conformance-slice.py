#!/usr/bin/env python3
"""Picks the listed tests of a suite that one run of the conformance gate has time for.

  conformance-slice.py LIST SECONDS SEED

LIST has one test a line; SECONDS 0 picks all. Classes, files and sections are picked as a whole, since suites run them so;
of nats-py, which runs single tests too, the last file only as far as the time goes. The order depends on SEED alone, so a
run can be repeated, and another seed picks others.
"""
import hashlib
import os
import re
import sys

# Seconds that a test takes, servers included, where two classes or files run at the same time.
SECONDS = {'nats-java': 0.7, 'nats-js': 1.0, 'nats-py': 0.9, 'smoke-cli': 0.7}


def unit(suite, name):
    """What is picked as a whole."""
    if suite == 'nats-java':
        return re.sub(r'\.[^.(]*\(.*', '', name)
    if suite == 'nats-js':
        return re.sub(r'\.ts\..*', '.ts', name)
    if suite == 'nats-py':
        return name
    return name.split('/')[0]


def main(path, seconds, seed):
    suite = os.path.basename(path).removesuffix('.txt')
    units = {}
    with open(path, encoding='utf-8') as lines:
        for line in lines:
            name = line.rstrip('\n')
            if name and not name.startswith('#'):
                units.setdefault(unit(suite, name), []).append(name)

    def place(each):
        file = each.split('::')[0]
        return [hashlib.sha256(f'{seed} {part}'.encode()).digest() for part in (file, each)]

    most = float(seconds) / SECONDS.get(suite, 1.0) if float(seconds) else float('inf')
    count = 0
    for each in sorted(units, key=place):
        if count == 0 or count + len(units[each]) <= most:
            count += len(units[each])
            print('\n'.join(units[each]))


if __name__ == '__main__':
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
