// Lists the kinds of parts that a feature can have.
//
// The order decides which fault an author hears of first, and the order of the helper features. Logs store the latter.
import {
  capabilityKind,
  eventKind,
  featureKind,
  positionsKind,
  pushKind,
  removedKind,
  tableKind,
} from './core/basic-kinds.ts';
import { crdtKind } from './merging/crdt.ts';
import { effectKind } from './effects/effect-kind.ts';
import { layerKind } from './layers/layer-kind.ts';
import type { PartKind } from './core/part-kind.ts';
import { poseKind } from './places/pose.ts';
import { checkStatus } from './players/player-status.ts';
import { settingsKind } from './settings/settings-kind.ts';

export const PART_KINDS: readonly PartKind[] = [
  tableKind,
  removedKind,
  layerKind,
  pushKind,
  eventKind,
  effectKind,
  positionsKind,
  { ...capabilityKind, check: checkStatus },
  crdtKind,
  featureKind,
  poseKind,
  settingsKind,
];
