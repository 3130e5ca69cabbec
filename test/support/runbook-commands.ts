// The commands that the runbook prints, for a test that must run every one of them.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const RUNBOOK = join(import.meta.dirname, '../../docs/operate/runbook.md');
/** These sections need a continuous backup, and have tests of their own. */
const PARTS = {
  'The only copy is damaged': 'only-copy',
  'All machines are lost': 'going-back',
  'A publish did damage': 'going-back',
  'A site is lost': 'lost-site',
  'A lost site had keys from `world certs`': 'lost-certs',
};

export class RunbookCommands {
  readonly #all: readonly string[];
  readonly #used = new Set<string>();

  constructor(part: 'repairs' | 'only-copy' | 'going-back' | 'lost-site' | 'lost-certs' = 'repairs') {
    const sections = readFileSync(RUNBOOK, 'utf8').split('\n## ');
    const text = sections
      .filter((each) => (Reflect.get(PARTS, each.split('\n', 1)[0] ?? '') ?? 'repairs') === part)
      .join('\n');
    const found = text.matchAll(/\bbluemarble ([a-z][^`#\n]*)/g);
    this.#all = [...new Set(Array.from(found, ([, command = '']) => command.trim()))];
  }

  /** The commands that nobody has asked for. */
  get unused(): readonly string[] {
    return this.#all.filter((command) => !this.#used.has(command));
  }

  /** The words of a command that the runbook has. `names` replaces the runbook's example names by the test's. */
  words(command: string, names: Readonly<Record<string, string>> = {}): readonly string[] {
    assert.ok(this.#all.includes(command), `the runbook has \`bluemarble ${command}\``);
    this.#used.add(command);
    const words = Array.from(command.matchAll(/"([^"]*)"|\S+/g), ([word, quoted]) => quoted ?? word);
    return words.map((word) => names[word] ?? word);
  }
}
