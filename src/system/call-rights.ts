// Lists the commands of system features by the rights that they declare.
//
// `gateway-rights.ts` and `rewind-guard.ts` ask it. A studio's feature can't give itself these rights.
import type { Feature } from '../world/core/feature.ts';
import { characters } from './characters.ts';
import { emails } from './emails.ts';
import { systemFeatures } from './system-features.ts';

/** Returns the full name of each command that declares the right. */
export function commandsWith(right: 'fromGateway' | 'makesPlayer'): readonly string[] {
  return [...systemFeatures, ...([characters, emails] as Feature[])].flatMap(({ name, commands }) =>
    Object.keys(commands).flatMap((call) => (commands[call]?.[right] === true ? [`${name}.${call}`] : [])),
  );
}
