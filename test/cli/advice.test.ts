// An operator can paste each command that a message advises. `processes/repair/advice.test.ts` runs such commands in a world.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type { Command } from 'commander';
import { commandAt } from '../../src/cli/command-tree.ts';
import { makeProgram } from '../../src/cli/commands.ts';
import { type Advice, adviceIn, HOLE, messagesIn } from '../support/advised-commands.ts';

const ROOT = join(import.meta.dirname, '../..');
/** These files use the program's name in hashes. */
const NO_MESSAGES = /adapters.node.(?:keys.(?:world-key|secrets)|peers.peer-handshake)/;
const PLACEHOLDER = new RegExp(`${HOLE}|…|\\b[A-Z]+\\b`);
const TIMED_REPEAT = new RegExp(`(?:again|repeat\\b[^.]*) in (?:a few|a|\\d+|${HOLE}) (?:s|seconds?)\\b`, 'i');

function messagesWith(hint: RegExp, files: string): readonly (readonly [path: string, message: string])[] {
  return globSync(files, { cwd: ROOT }).flatMap((path) => {
    const source = readFileSync(join(ROOT, path), 'utf8');
    if (NO_MESSAGES.test(path) || !hint.test(source.replaceAll(/^\s*(?:\/\/|\/?\*).*/gm, ''))) return [];
    return messagesIn(source, path.endsWith('x')).map((message) => [path, message] as const);
  });
}

/** Keeps the parser, and takes the actions away. Placeholders pass as any value. */
function disarm(command: Command): void {
  command.exitOverride().configureOutput({ writeErr() {}, writeOut() {} });
  Object.assign(command, { _lifeCycleHooks: {} });
  if (Reflect.get(command, '_actionHandler') !== null) command.action(() => {});
  for (const each of [...command.options, ...command.registeredArguments]) {
    const { parseArg } = each;
    if (parseArg)
      each.argParser((text: string, before: unknown) => (PLACEHOLDER.test(text) ? text : parseArg(text, before)));
  }
  command.commands.forEach(disarm);
}

const program = makeProgram('');
disarm(program);

function faultOf({ words, isOrder }: Advice): string | undefined {
  // Only a world can check a command whose name is computed.
  const { command, rest } = commandAt(program, words);
  const isGroup = command.commands.length > 0 && command.registeredArguments.length === 0;
  if ((isGroup && rest[0]?.startsWith(HOLE) === true) || words.includes('[options]')) return undefined;
  // A hole may stand for options, also at the end of a word.
  const trimmed = words.map((word) => word.replace(new RegExp(`(?<=[a-z])${HOLE}+$`), ''));
  const isOnlyNamed = !isOrder && rest.length <= 1 && words.every((word) => /^[a-z-]+$/.test(word));
  const faults = [trimmed, trimmed.at(-1) === HOLE ? trimmed.slice(0, -1) : trimmed].map((each) => {
    try {
      return void program.parse(each, { from: 'user' });
    } catch (cause) {
      const { code, exitCode } = Object(cause) as { code: string; exitCode: number };
      return exitCode === 0 || (isOnlyNamed && /missing|help/i.test(code)) ? undefined : String(cause);
    }
  });
  return faults.includes(undefined) ? undefined : faults[0];
}

test("the program's parser takes each command in a message, a help text or a generated file", () => {
  const advised = messagesWith(/bluemarble |toType/, 'src/**/*.{ts,tsx}').flatMap(([path, message]) =>
    adviceIn(message).map((advice) => ({
      path,
      command: advice.words.join(' '),
      fault: faultOf(advice),
    })),
  );
  assert.ok(advised.length > 400, `${advised.length} commands`);
  assert.deepEqual(
    advised.flatMap(({ path, command, fault }) => (fault ? `${path}: ${command}: ${fault}` : [])),
    [],
  );
});

test('wrong advice is found in any form', () => {
  for (const source of [
    "'Run `bluemarble region zone merge` first'",
    "'See `bluemarble region zone divide eu`'",
    '`Next: bluemarble feature close ${call}`',
    "'Use `bluemarble player ban 7 --reason x ' + '--for ever`'",
    "'See `bluemarble sanctions`'",
    "toType('down --now', folder)",
  ])
    assert.equal(messagesIn(`say(${source})`).flatMap(adviceIn).filter(faultOf).length, 1, source);
});

test('no command tells an operator to count seconds and repeat it', () => {
  assert.match('Repeat this command in 20 seconds.', TIMED_REPEAT);
  const timed = messagesWith(/again in|epeat.* in /, 'src/{host,cli,services/changes}/**/*.ts');
  // A visitor's kill button must act immediately or not at all.
  assert.deepEqual(
    timed.filter(([path, text]) => TIMED_REPEAT.test(text) && !path.includes('kill-button')),
    [],
  );
});
