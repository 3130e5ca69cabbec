// Makes every argument and option that names a file or a folder refuse a URL.
//
// `commands.ts` calls it for the whole program. It goes by the placeholder, so a new command needs no check of its own.
import { type Argument, type Command, InvalidArgumentError, type Option } from 'commander';
import { bucketAddress } from '../adapters/buckets/address.ts';
import { isRemotePath } from '../base/remote-path.ts';
import { parseCallName } from '../wire/status/call-place.ts';

const PLACEHOLDER = /[<[](?:files?|folder)[>\]]/;
const NOT_LOCAL = 'It must be a path on this machine. To back up to a bucket, use `bluemarble backup --to ADDRESS`.';

export function withLocalPaths(command: Command): Command {
  for (const option of command.options) if (PLACEHOLDER.test(option.flags)) refuseUrls(command, option);
  for (const argument of command.registeredArguments)
    if (PLACEHOLDER.test(`<${argument.name()}>`)) refuseUrls(command, argument);
  command.commands.forEach(withLocalPaths);
  return command;
}

function refuseUrls(command: Command, input: Argument | Option): void {
  const { parseArg } = input;
  // It takes an address in S3, and refuses all other remote paths by itself.
  if (parseArg === bucketAddress) return;
  input.argParser((text, previous: unknown) => {
    // `replay` also takes a call, and `store@eu:812` only looks like another machine's path.
    const isCall = command.name() === 'replay' && parseCallName(text) !== undefined;
    if (!isCall && text.split(',').some(isRemotePath)) throw new InvalidArgumentError(NOT_LOCAL);
    return parseArg === undefined ? text : parseArg(text, previous);
  });
}
