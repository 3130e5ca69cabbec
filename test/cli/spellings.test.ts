// The help fits a screen, and a mistyped command gets the nearest spelling.
import assert from 'node:assert/strict';
import test from 'node:test';
import { commandsBelow, spellingOf } from '../../src/cli/command-tree.ts';
import { wordsToParse } from '../../src/cli/command-words.ts';
import { makeProgram } from '../../src/cli/commands.ts';
import { FORMER_SPELLINGS } from '../support/former-spellings.ts';
import { refusalOf } from '../support/refused-words.ts';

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

test("each spelling of 0.3.0 is refused, and gets today's", async () => {
  assert.equal(FORMER_SPELLINGS.size, 67);
  for (const [word, today] of FORMER_SPELLINGS) {
    const said = await refusalOf(word, '--data', 'ban');
    const [, offered = ''] = /^error: unknown command .*\n\(Did you mean (?:one of )?(.*)\?\)/.exec(said) ?? [];
    assert.ok(offered.split(', ').includes(today), said);
  }
});

test("each removed option of up is refused, and gets today's", async () => {
  for (const [typed, today] of [
    ['up --allow-plaintext', '--open-links'],
    ['--allow-plaintext', '--open-links'],
    ['up --service economy=etcd://a', '--engine SLOT=ADDRESS'],
    ['up --service=economy=etcd://a', '--engine SLOT=ADDRESS'],
  ] as const)
    assert.equal(/\(Did you mean (.*)\?\)/.exec(await refusalOf(...typed.split(' ')))?.[1], today);
  const service = ['up', '--service', '--engine=economy=etcd://a'];
  assert.deepEqual(wordsToParse(makeProgram(''), service), service);
});

test('each way to ask for help gives the help of the command', () => {
  for (const words of ['region zone split -h', 'help region zone split', 'region help zone split'])
    assert.match(helpFor(...words.split(' ')), /^Usage: bluemarble region zone split /, words);
  assert.match(helpFor('help', 'player', 'ban'), /^Usage: bluemarble player ban /);
  assert.match(helpFor('help', 'test'), /^Usage: bluemarble test /);
  assert.match(helpFor('node', 'help', 'add'), /^Usage: bluemarble node add /);
  assert.equal(helpFor('help'), helpFor('--help'));
});

test('a noun alone lists its commands', async () => {
  for (const noun of ['player', 'node', 'region zone'])
    assert.match(await refusalOf(...noun.split(' ')), /^Usage: [^]*\nCommands:\n/, noun);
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
    ['who ada', 'player who'],
    ['help ban', 'player ban'],
    ['realms', 'realm list'],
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
