// Finds the secrets that a node would lack if it had to run the world's effects, or check a webhook.
//
// A node's status asks here, so an operator hears of them before a failover makes that node the leader.
import { EFFECTS, hasEffects } from '../../world/sagas/effects.ts';
import { webhookSecrets } from '../../world/core/named-calls.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { isSealed } from '../topology/rewind.ts';
import { isPretended } from './effect-try.ts';

/** Returns the trouble's text, or `undefined`. */
export function missingSecrets(setting: NodeSetting): string | undefined {
  const { topology, node, ports } = setting;
  const [host, effects] = [ports.effects, featuresNow(setting).find(hasEffects)?.effects];
  if (host === undefined || effects === undefined || isSealed(topology)) return undefined;
  if (!topology.groups.some(({ features, members }) => features.includes(EFFECTS) && members.includes(node)))
    return undefined;
  const isUnset = (name: string): boolean => (host.secret(name) ?? '') === '';
  const real = effects.values().filter((effect) => !isPretended(effect, host));
  const missing = [...new Set(real.flatMap(({ secrets }) => secrets))].filter(isUnset).join(', ');
  const troubles = host.pretends === undefined ? [...effects.values()].map(({ realTrouble }) => realTrouble) : [];
  if (missing === '') return troubles.find((text) => text !== undefined);
  return `the environment lacks ${missing}, so effects fail while this node leads the economy. Set it, and run \`bluemarble up\` again on this machine`;
}

/** Returns the trouble's text, or `undefined`. Gateways pass webhooks on to the nodes that hold regions. */
export function missingWebhookSecrets(setting: NodeSetting): string | undefined {
  const { topology, node, ports } = setting;
  const host = ports.effects;
  // Under `dev`, a store without secrets pretends, and any other webhook prints its failure.
  if (host === undefined || host.pretends !== undefined || isSealed(topology)) return undefined;
  if (!topology.regions.some(({ copies }) => copies.includes(node))) return undefined;
  const missing = [...new Set(webhookSecrets(featuresNow(setting)))].filter((name) => (host.secret(name) ?? '') === '');
  if (missing.length === 0) return undefined;
  return `the environment lacks ${missing.join(', ')}, so this node can't check webhooks. Set it, and run \`bluemarble up\` again on this machine`;
}
