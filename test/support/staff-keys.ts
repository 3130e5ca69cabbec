// Runs staff commands as a person with a key of their own, against a staffed world.
import assert from 'node:assert/strict';
import { addPerson } from '../../src/host/staff/staff.ts';
import { findWorld } from '../../src/host/core/world-folder.ts';
import type { StaffRole } from '../../src/wire/staff/staff-calls.ts';
import type { Ran, StaffCommand, StaffedWorld } from './staffed-world.ts';

/** Adds a person. The function that it returns runs a command with their key, and prints for people. */
export async function hire(
  world: StaffedWorld,
  name: string,
  role: StaffRole,
): Promise<(command: StaffCommand) => Promise<Ran>> {
  const person = { name, role, players: [], goldADay: 0, itemsADay: 0, days: 1 };
  const { key } = JSON.parse((await world.run((...rest) => addPerson(person, ...rest))).out) as {
    readonly key: string;
  };
  const gateway = findWorld(world.folder)?.topology.nodes.find(({ kind }) => kind === 'region') ?? assert.fail();
  return async (command) => {
    const { env } = process;
    process.env = { ...env, BLUEMARBLE_STAFF_KEY: key, BLUEMARBLE_STAFF_URL: `http://127.0.0.1:${gateway.httpPort}` };
    try {
      return await world.run((options, ports) => command({ ...options, isJson: false }, ports));
    } finally {
      process.env = env;
    }
  };
}
