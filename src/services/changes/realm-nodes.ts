// Adds the nodes for a realm that an operator has named none for: the first step of `bluemarble realm add`.
//
// It refuses whatever the realm would be refused for, so that no idle nodes stay behind.
import { object, oneOf } from '../../wire/schema.ts';
import { realmsOf } from '../topology/realms.ts';
import { addNodes } from './added-nodes.ts';
import { addRealm } from './added-realm.ts';
import type { ChangeKind } from './change-kind.ts';
import { nodesForRealm, realmNameRefusal } from './first-realms.ts';
import { plainName } from './log-members.ts';

export interface AddRealmNodes {
  readonly kind: 'add-realm-nodes';
  readonly name: string;
}

export const addRealmNodes: ChangeKind<AddRealmNodes> = {
  schema: object({ kind: oneOf(['add-realm-nodes']), name: plainName }),
  edit(now, { name }, facts) {
    if (realmsOf(now).some((realm) => realm.name === name) || now.nodes.some(({ site }) => site === name)) return now;
    if (new Set(now.nodes.map(({ host }) => host)).size > 1)
      return `This world has several machines. Add three nodes with \`bluemarble node add\` and \`--site ${name}\` first, or name free ones.`;
    const change = nodesForRealm(name);
    const next = realmNameRefusal(now, name) ?? addNodes.edit(now, change, facts);
    if (typeof next === 'string') return next;
    const realm = { kind: 'add-realm', name, nodes: [], playersMax: null } as const;
    const tried = addRealm.edit(next, realm, { ...facts, running: change.nodes });
    return typeof tried === 'string' ? tried : next;
  },
  awaited(now, { name }, facts) {
    if (realmsOf(now).some((realm) => realm.name === name)) return [];
    const change = nodesForRealm(name);
    const nodes = change.nodes.filter((added) => now.nodes.some((node) => node.name === added && node.site === name));
    return addNodes.awaited(now, { ...change, nodes }, facts);
  },
};
