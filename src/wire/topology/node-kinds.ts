// Says what a node can hold. A combined node is a region node that also holds groups.
//
// Topologies and statuses describe a node with the same fields, so services, supervisors and the dashboard all ask here.

/** The kinds that `bluemarble node add` takes. */
export const ADDED_KINDS = ['gateway', 'region', 'global', 'combined'] as const;
export type AddedKind = (typeof ADDED_KINDS)[number];

/** Groups need `global` nodes. Regions and the CRDT store need `region` nodes. */
export type NodeKind = 'global' | 'region';

interface KindFields {
  readonly kind: NodeKind;
  readonly isGateway?: boolean;
  readonly isCombined?: boolean;
}

/** Whether the node can be a member of groups, and a witness. */
export function canHoldGroups({ kind, isCombined }: KindFields): boolean {
  return kind === 'global' || isCombined === true;
}

/** Whether the node can hold a log that needs nodes of this kind. */
export function canHold(node: KindFields, needed: NodeKind): boolean {
  return needed === 'global' ? canHoldGroups(node) : node.kind === 'region' && node.isGateway !== true;
}

/** Returns the kind with which `node add` adds such a node. */
export function addedKindOf({ kind, isGateway, isCombined }: KindFields): AddedKind {
  if (isGateway === true) return 'gateway';
  return isCombined === true ? 'combined' : kind;
}
