// Adds a command to a released stock feature without a new version.
//
// Copies of earlier releases lack the command, so all copies give their answer until the log is revised.
import { rejected } from '../base/errors.ts';
import type { Command, Feature } from '../world/core/feature.ts';
import { isRevised, type RevisedBehaviour } from '../world/core/revision.ts';

/** Returns the same feature, whose command `name` is unknown to a log without the behaviour. */
export function onceRevised<Made extends Pick<Feature, 'name'> & { readonly commands: object }>(
  made: Made,
  name: string,
  behaviour: RevisedBehaviour,
): Made {
  const command = (made.commands as Feature['commands'])[name] as Command;
  const apply: Command['apply'] = (state, args, context) =>
    isRevised(context.here, behaviour) ? command.apply(state, args, context) : rejected('unknown-call');
  return { ...made, commands: { ...made.commands, [name]: { ...command, apply } } };
}
