// A world's folder with hand-written audit lines, and no running node. The charts read it as they read a stopped world.
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { auditFileOf } from '../../src/adapters/node/audit/audit-log-file.ts';
import { findWorld, type World } from '../../src/host/core/world-folder.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { type AuditLine, encodeLine } from '../../src/wire/staff/audit-log.ts';

export const CHARTED_NODE = 'global-1';

/** Nothing may listen at `basePort`, because a chart asks the world's gateways for names. */
export function saveChartedWorld(folder: string, basePort: number, more: Partial<Topology> = {}): World {
  const topology = { ...seedTopology({ world: 'charted', basePort }), ...more };
  mkdirSync(join(folder, CHARTED_NODE), { recursive: true });
  writeFileSync(join(folder, 'world.json'), JSON.stringify({ format: 1, topology }));
  const world = findWorld(folder);
  if (world === undefined) throw new Error(`${folder} has no world`);
  return world;
}

/** Writes one file of the economy's audit log. */
export function writeEconomyFile({ folder }: Pick<World, 'folder'>, lines: readonly AuditLine[]): string {
  const file = auditFileOf(join(folder, CHARTED_NODE), 'economy', lines[0]?.order ?? 0);
  appendFileSync(file, Buffer.concat(lines.map(encodeLine)));
  return file;
}
