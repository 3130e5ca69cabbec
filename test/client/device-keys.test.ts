// Keys of a device, held against the feature that knows them: whatever is lost, delayed or opened twice, the player gets in.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { DeviceKeys } from '../../src/client/device-keys.ts';
import { memoryStore } from '../../src/client/device-store.ts';
import type { DeviceProof, NewDevice } from '../../src/wire/calls/calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { moderation } from '../../src/system/moderation.ts';
import { LATE_KEY_MS, proofs } from '../../src/system/proofs.ts';
import { AskedGroup } from '../support/asked-group.ts';

const URLS = ['wss://play.example.com/v1/ws'];
const GUEST = { player: 1, isGuest: true };
/** Keys are told apart by their first characters. */
const digest = (text: string): string => text.slice(0, 43).padEnd(43, '-');

/** The log of accounts, asked as a gateway asks it. */
class Door {
  readonly log: AskedGroup = new AskedGroup([accounts as Feature, moderation as Feature, proofs as Feature]);

  begin(made: NewDevice): NewDevice {
    const { device, key, name, isKept } = made;
    assert.equal(
      this.log.serve('proofs.enterAsGuest', { device: digest(device), key: digest(key), name, isKept }).kind,
      'done',
    );
    return made;
  }

  /** `done`, or why not; with the key's number where the world names one. */
  ask({ device, key, keyNumber, next }: DeviceProof): string {
    const answer = this.log.serve('proofs.logInByDevice', {
      device: digest(device),
      key: digest(key),
      keyNumber,
      next: digest(next),
    });
    if (answer.kind === 'rejected') return answer.reason === 'other-key' ? (answer.detail ?? '') : answer.reason;
    return (answer.value as { readonly session: object | null }).session === null ? 'signed-out' : 'done';
  }
}

function mustProve(keys: DeviceKeys): DeviceProof {
  return keys.proof(keys.players()[0]?.device ?? '') ?? assert.fail('the device has no key');
}

/** Logs in as a client does that gets all answers. */
function logIn(door: Door, keys: DeviceKeys): string {
  for (;;) {
    const proof = mustProve(keys);
    const answer = door.ask(proof);
    if (answer === 'done') keys.confirm(GUEST, proof);
    if (!/^\d+$/.test(answer) || !keys.goTo(proof.device, Number(answer))) return answer;
  }
}

test('whatever is lost or late between two windows of one game, the device is never signed out', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = new Random(seed);
    const [door, store] = [new Door(), memoryStore()];
    const begun = new DeviceKeys(store, URLS);
    begun.confirm(GUEST, door.begin(begun.begin()));
    let windows = [0, 1].map(() => ({ keys: new DeviceKeys(store, URLS), late: new Array<DeviceProof>() }));
    for (let step = 0; step < 60; step++) {
      const window = random.pick(windows) ?? assert.fail();
      const dice = random.integer(0, 9);
      if (dice === 0) {
        // The program ends, and its frames may still arrive.
        const { late } = window;
        windows = windows.map((each) => (each === window ? { keys: new DeviceKeys(store, URLS), late } : each));
      } else if (dice < 3) {
        const proof = window.late.shift();
        if (proof !== undefined) assert.notEqual(door.ask(proof), 'signed-out', `seed ${seed}`);
      } else if (dice === 3) {
        // No frame is under way for so long.
        for (const each of windows) each.late.length = 0;
        door.log.timeMs += LATE_KEY_MS;
      } else {
        const proof = mustProve(window.keys);
        if (dice < 6) {
          window.late.push(proof);
          continue;
        }
        const answer = door.ask(proof);
        assert.notEqual(answer, 'signed-out', `seed ${seed}, step ${step}`);
        // The answer to every fourth is lost.
        if (dice === 6) continue;
        if (answer === 'done') window.keys.confirm(GUEST, proof);
        else window.keys.goTo(proof.device, Number(answer));
      }
    }
    door.log.timeMs += LATE_KEY_MS;
    assert.equal(logIn(door, new DeviceKeys(store, URLS)), 'done', `seed ${seed}`);
  }
});

test('a copy of the keys shuts the device out, whoever comes second', () => {
  for (const thiefIsFirst of [true, false]) {
    const [door, store] = [new Door(), memoryStore()];
    const keys = new DeviceKeys(store, URLS);
    keys.confirm(GUEST, door.begin(keys.begin()));
    const copy = memoryStore();
    copy.setItem('bluemarble.player', store.getItem('bluemarble.player') ?? '');
    const [first, second] = thiefIsFirst ? [new DeviceKeys(copy, URLS), keys] : [keys, new DeviceKeys(copy, URLS)];
    // One log-in more looks like an answer that was lost.
    for (const times of [1, 2]) assert.equal(logIn(door, first), 'done', `${times}`);
    door.log.timeMs += LATE_KEY_MS;
    assert.equal(logIn(door, second), 'signed-out');
    assert.equal(logIn(door, first), 'signed-out');
  }
});

test('a device gets in after its world went back to a backup', () => {
  const [door, store] = [new Door(), memoryStore()];
  const keys = new DeviceKeys(store, URLS);
  keys.confirm(GUEST, door.begin(keys.begin()));
  logIn(door, keys);
  const backup = door.log.machine.snapshot();
  for (let times = 0; times < 20; times++) assert.equal(logIn(door, keys), 'done');
  door.log.restore(backup);
  door.log.timeMs += LATE_KEY_MS;
  assert.equal(logIn(door, keys), 'done');
  assert.equal(logIn(door, new DeviceKeys(store, URLS)), 'done');
});

test('a store with something else in it has no player', () => {
  const store = memoryStore();
  for (const text of ['', 'null', '{', '{"device":7}', '[]']) {
    store.setItem('bluemarble.player', text);
    assert.equal(new DeviceKeys(store, URLS).players().length, 0, text);
  }
});

test('a device whose store is full gets in by the key that is there', () => {
  const [door, store] = [new Door(), memoryStore()];
  const isFull = { yes: false };
  const keys = new DeviceKeys(
    {
      getItem: (name) => store.getItem(name),
      setItem(name, text) {
        if (isFull.yes) throw new DOMException('no room', 'QuotaExceededError');
        store.setItem(name, text);
      },
    },
    URLS,
  );
  keys.confirm(GUEST, door.begin(keys.begin()));
  isFull.yes = true;
  for (let times = 0; times < 3; times++) {
    door.log.timeMs += LATE_KEY_MS;
    assert.equal(logIn(door, keys), 'done');
  }
  assert.equal(keys.adopt(keys.make(), { player: 2, isGuest: false }), false);
  assert.equal(keys.idFor(1) === undefined, false, 'it goes on as it was');
  isFull.yes = false;
  for (let times = 0; times < 3; times++) assert.equal(logIn(door, keys), 'done');
});
