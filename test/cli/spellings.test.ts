// The help fits a screen, released spellings keep working, and a mistyped command gets the nearest spelling.
import assert from 'node:assert/strict';
import test from 'node:test';
import { commandAt, commandsBelow, spellingOf } from '../../src/cli/command-tree.ts';
import { wordsToParse } from '../../src/cli/command-words.ts';
import { makeProgram } from '../../src/cli/commands.ts';
import { RELEASED_SPELLINGS } from '../../src/cli/released-spellings.ts';
import { refusalOf } from '../support/refused-words.ts';

/** The commands of 0.3.0. A slash stands before a subcommand. */
const RELEASED = `
appeals archive audit audit/staff audit/topology backup ban call certs chaos checkpoint checkpoints close confirm
dashboard decline deploy describe dev down end-sessions engines erase erasures export gift heal hold invite key
keys kill load locks maelstrom maps members move move-log mute new node node/add node/drain node/set open partition
pause players promote publish release remove-guests replace replace-key replay reports reset restart restore resume
rows rows/delete rows/find rows/restore rows/set run sagas sanctions shard shard/add shard/drain shard/switch
shards sign-out sim site site/add skip staff status test topology transfer types unban undo unlink unmute up verify
who zone zone/merge zone/split`
  .trim()
  .split(/\s+/)
  .map((each) => each.split('/'));

/** Returns what the program prints for words that ask for help, on a terminal of 80 columns. */
function helpFor(...words: readonly string[]): string {
  let out = '';
  const program = makeProgram('');
  for (const each of [program, ...commandsBelow(program)])
    each.configureOutput({ writeOut: (text) => (out += text), getOutHelpWidth: () => 80 });
  assert.throws(() => program.parse(wordsToParse(program, words), { from: 'user' }), { exitCode: 0 });
  return out;
}

test('the help lists all top commands, at most 21, on at most 40 lines', () => {
  const help = helpFor('--help');
  const listed = help.match(/(?<=^ {2})[a-z-]+/gm)?.filter((word) => !word.startsWith('-')) ?? [];
  assert.deepEqual(listed, makeProgram('').commands.map(spellingOf));
  assert.ok(listed.length <= 21, listed.join());
  assert.ok(help.split('\n').length <= 40, help);
});

test('each released spelling reaches its command, with the words after it', () => {
  const program = makeProgram('');
  const renamed: Readonly<Record<string, string>> = { key: 'service-key', reset: 'reset-password', shards: 'list' };
  assert.equal(RELEASED.filter((words) => words.length === 1).length, 80);
  for (const words of RELEASED) {
    const { command, rest } = commandAt(program, wordsToParse(program, [...words, '--data', 'ban']));
    assert.deepEqual([command.name(), rest], [renamed[words.join(' ')] ?? words.at(-1), ['--data', 'ban']]);
  }
});

test('only released words are hidden spellings, and none hides a command', () => {
  const top = makeProgram('').commands.map(spellingOf);
  for (const word of RELEASED_SPELLINGS.keys())
    assert.ok(RELEASED.some(([first]) => first === word) && !top.includes(word), word);
});

test('each way to ask for help gives the help of the command, in its current spelling', () => {
  for (const words of [
    'zone split --help',
    'region zone split -h',
    'help zone split',
    'help region zone split',
    'region help zone split',
  ])
    assert.match(helpFor(...words.split(' ')), /^Usage: bluemarble region zone split /, words);
  assert.match(helpFor('help', 'ban'), /^Usage: bluemarble player ban /);
  assert.match(helpFor('help', 'test'), /^Usage: bluemarble test /);
  assert.match(helpFor('node', 'help', 'add'), /^Usage: bluemarble node add /);
  assert.equal(helpFor('help'), helpFor('--help'));
});

test('a noun alone lists its commands', async () => {
  for (const noun of ['player', 'node', 'zone']) assert.match(await refusalOf(noun), /^Usage: [^]*\nCommands:\n/, noun);
});

test('a released command takes an argument that is also a noun', () => {
  assert.deepEqual(wordsToParse(makeProgram(''), ['who', 'player']), ['player', 'who', 'player']);
});

test('no command stands under one that takes a free argument', () => {
  for (const { commands, registeredArguments } of commandsBelow(makeProgram('')))
    assert.ok(commands.length === 0 || registeredArguments.length === 0 || registeredArguments[0]?.argChoices);
});

test('a mistyped command gets the nearest spelling, at any depth', async () => {
  for (const [typed, nearest] of [
    ['statsu', 'status'],
    ['STATUS', 'status'],
    ['plyer', 'player'],
    ['plyer bna ada', 'player ban'],
    ['add shard economy-2', 'shard add'],
    ['drain nodes eu', 'node drain'],
    ['who player ada', 'player who'],
    ['ban player ada', 'player ban'],
    ['players ban ada', 'player ban'],
    ['shards add economy-2', 'shard add'],
    ['start', 'up'],
    ['stop', 'down'],
    ['logs', undefined],
    ['player who ada bob', undefined],
    ['who ada bob', undefined],
    ['player bna ada', 'player ban'],
    ['bna ada', 'player ban'],
    ['reset-password ada', 'player reset-password'],
    ['player reset ada', 'player reset-password'],
    ['node kill eu', 'fault kill'],
    ['node drian eu', 'node drain'],
    ['region zone splitt eu', 'region zone split'],
    ['zone mrege eu-105', 'region zone merge'],
    ['audit staf', 'world audit staff'],
    ['access keys revok shop', 'access keys revoke'],
    ['help fault kil', 'fault kill'],
  ] as const) {
    const said = await refusalOf(...typed.split(' '));
    assert.equal(/\(Did you mean (.*)\?\)/.exec(said)?.[1], nearest, said);
  }
  assert.match(await refusalOf('player', 'xyzzyq'), /^error: unknown command 'player xyzzyq'\nRun it with --help/);
});
