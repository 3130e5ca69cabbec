// Adds commands to a released stock feature without a new version.
//
// Copies that run 0.3.0 or 0.2.0 lack such a command, so all copies give their answer until the log is revised.
import { rejected } from '../base/errors.ts';
import type { Command, Feature } from '../world/core/feature.ts';
import { isRevised, type RevisedBehaviour } from '../world/core/revision.ts';

/** Returns the same feature. Each command in `added` is unknown to a log without that command's behaviour. */
export function onceRevised<Made extends Pick<Feature, 'name'> & { readonly commands: object }>(
  made: Made,
  added: Readonly<Record<string, RevisedBehaviour>>,
): Made {
  const commands = { ...(made.commands as Feature['commands']) };
  for (const [name, behaviour] of Object.entries(added)) {
    const command = commands[name] as Command;
    const apply: Command['apply'] = (state, args, context) =>
      isRevised(context.here, behaviour) ? command.apply(state, args, context) : rejected('unknown-call');
    commands[name] = { ...command, apply };
  }
  return { ...made, commands };
}
