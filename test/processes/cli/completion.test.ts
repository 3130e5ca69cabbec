// The completion script works in a real bash, and zsh runs its shared part alike.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import test from 'node:test';
import { makeProgram } from '../../../src/cli/commands.ts';
import { completionScript } from '../../../src/cli/completion-command.ts';

/** Each line ends at the cursor. Where nothing is offered, the shell completes file names. */
const OFFERS = [
  ['p', 'publish player'],
  ['ba', 'backup'],
  ['player un', 'unban unmute unlink'],
  ['region zone ', 'split merge auto'],
  ['help fault k', 'kill'],
  ['player ban ada --re', '--reason --report --realm'],
  ['zone s', ''],
  ['completion ', 'bash zsh'],
  ['fault sim --topology sm', 'small'],
  ['new game --template=q', 'quest'],
  ['up --world ', ''],
  ['up --world=', ''],
  ['player who ban ', ''],
] as const;

function assertOffers(shell: 'bash' | 'zsh', before: string, press: (line: string) => string): void {
  const presses = OFFERS.map(([line]) => press(`bluemarble ${line}`));
  const input = [before, completionScript(makeProgram(''), shell), ...presses].join('\n');
  const out = execFileSync(shell, shell === 'zsh' ? ['-f'] : [], { input, encoding: 'utf8' });
  assert.deepEqual(out.split('\n'), [...OFFERS.map(([, offer]) => offer), '']);
}

test('bash completes commands, options and choices', () => {
  assertOffers(
    'bash',
    '',
    (line) => `COMP_LINE='${line}' COMP_POINT=${line.length} _bluemarble; echo "\${COMPREPLY[*]}"`,
  );
});

test('zsh completes the same', { skip: spawnSync('zsh', ['--version']).status !== 0 && 'zsh is not installed' }, () => {
  // Zsh has these only at a terminal.
  const before =
    'compset() { PREFIX=${PREFIX#*=}; }; compdef() { :; }; _files() { echo; }; compadd() { shift; echo ${(M)@:#$PREFIX*}; }';
  assertOffers('zsh', before, (line) => {
    const words = line.split(' ');
    return `words=('${words.join("' '")}'); CURRENT=${words.length}; PREFIX='${words.at(-1)}'; _bluemarble`;
  });
});
