// Makes every argument and option that names a file or a folder refuse a URL.
//
// `commands.ts` calls it for the whole program. It goes by the placeholder, so a new command needs no check of its own.
import { type Argument, type Command, InvalidArgumentError, type Option } from 'commander';
import { isRemotePath } from '../base/remote-path.ts';

const PLACEHOLDER = /[<[](?:files?|folder)[>\]]/;
const NOT_LOCAL = 'It must be a path on this machine. To back up to a bucket, use `bluemarble backup --to ADDRESS`.';

export function withLocalPaths(command: Command): Command {
  for (const option of command.options) if (PLACEHOLDER.test(option.flags)) refuseUrls(option);
  for (const argument of command.registeredArguments)
    if (PLACEHOLDER.test(`<${argument.name()}>`)) refuseUrls(argument);
  command.commands.forEach(withLocalPaths);
  return command;
}

/** Returns the text, unless it names a URL or another machine's path. */
export function localPath(text: string): string {
  if (text.split(',').some(isRemotePath)) throw new InvalidArgumentError(NOT_LOCAL);
  return text;
}

function refuseUrls(input: Argument | Option): void {
  const { parseArg } = input;
  input.argParser((text, previous: unknown) => {
    const path = localPath(text);
    return parseArg === undefined ? path : parseArg(path, previous);
  });
}
