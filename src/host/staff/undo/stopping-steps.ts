// Says which commands stop an exploit.
//
// `investigation.ts` prints them. The audit log also names events and staff's calls, which `feature close` doesn't
// take.
import type { WorldDescription } from '../../../wire/calls/world-description.ts';
import { closableIn } from '../described-features.ts';

export type AdvisedStep = readonly [command: string, effect: string];

/** `cause` is a name from the audit log. It advises no `feature close` that the world would refuse. */
export function stoppingSteps(
  cause: string | undefined,
  described: WorldDescription | undefined,
): readonly AdvisedStep[] {
  if (cause === undefined || described === undefined) return [];
  const closable = closableIn(described);
  if (closable.has(cause)) return [[`bluemarble feature close ${cause} --why "..."`, 'stops it for all players']];
  const [feature = ''] = cause.split('.');
  if (!closable.has(feature) || described.own?.includes(feature) !== true) return [];
  return [
    [
      `bluemarble feature close ${feature} --why "..."`,
      `stops all its calls for players. If timers or staff cause ${cause}, publish a fix`,
    ],
  ];
}
