// Reads all pages of `$personal`, as an export does.
import assert from 'node:assert/strict';
import { serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import {
  FIND_PERSONAL,
  findPersonal,
  type PersonalPage,
  type PersonalPlace,
  type PersonalRow,
} from '../../src/wire/personal.ts';

export const FIND = { name: FIND_PERSONAL, shape: findPersonal };

export function personalRows(read: (query: Uint8Array) => Uint8Array, player: number): readonly PersonalRow[] {
  const rows: PersonalRow[] = [];
  for (let from: PersonalPlace | null = null; ;) {
    const page: PersonalPage | undefined = serviceValue(FIND, read(serviceQuery(FIND, { player, from })));
    assert.ok(page);
    rows.push(...page.rows);
    if (page.next === null) return rows;
    from = page.next;
  }
}

/** Returns the text that an export prints of these rows. */
export function exported(rows: readonly PersonalRow[]): string {
  return JSON.stringify(rows.map(({ of, row }) => ({ of, row })));
}
