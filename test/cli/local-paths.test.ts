// No command takes a URL for a local path.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Argument, Command, Option } from 'commander';
import { isRemotePath } from '../../src/base/remote-path.ts';
import { makeNodeProgram, makeProgram } from '../../src/cli/commands.ts';
import { enginesOf } from '../../src/cli/engines.ts';

function pathsOf(command: Command): readonly (Argument | Option)[] {
  return [
    ...command.options.filter(({ flags }) => /file|folder|path|<dir/.test(flags)),
    ...command.registeredArguments.filter((argument) => /file|folder|path|^dir/.test(argument.name())),
    ...command.commands.flatMap(pathsOf),
  ];
}

test('every argument and option that names a local path refuses a URL', () => {
  const inputs = [makeProgram(''), makeNodeProgram()].flatMap(pathsOf);
  assert.ok(inputs.length > 50);
  for (const input of inputs.filter((each) => each.name() !== 'backup')) {
    for (const url of ['s3://bucket.invalid/x.cs', 'file:///x.cs', 'me@host.invalid:x.cs'])
      assert.throws(() => input.parseArg?.(url, undefined), /a path on this machine/, input.name());
    const name = input.name() === 'page' ? 'x.html' : 'x.cs';
    assert.ok(String(input.parseArg?.(name, undefined)).endsWith(name));
  }
  assert.throws(() => enginesOf(['archive=sqlite:s3://bucket.invalid/x']), /a file on this machine/);
});

test("a backup's address may be in S3, but nowhere else off this machine", () => {
  const backup = pathsOf(makeProgram('')).find((each) => each.name() === 'backup');
  assert.equal(backup?.parseArg?.('s3://bucket.invalid/x', undefined), 's3://bucket.invalid/x');
  assert.throws(() => backup?.parseArg?.('file:///x', undefined), /neither a folder nor a bucket/);
  assert.throws(() => backup?.parseArg?.('me@host.invalid:/backups', undefined), /another machine's path/);
});

test('replay takes a call of the CRDT store', () => {
  const replay = makeProgram('').commands.find((each) => each.name() === 'replay');
  assert.equal(replay?.registeredArguments[0]?.parseArg?.('store@eu:812', undefined), 'store@eu:812');
});

test('a local path may have a drive or a colon', () => {
  assert.deepEqual(['C:/worlds', 'C:\\worlds', 'backup-12:30', './s3:/x', 'a/b://c'].filter(isRemotePath), []);
});
