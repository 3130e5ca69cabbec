// A client notices a link that died without a word, and is patient with one that is merely slow.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { formatPush, LONG_ANSWER_PUSH } from '../../src/wire/clients/player.ts';
import { ModelWorld } from './model-world.ts';

/** A client that is logged in over link 1. */
function loggedIn(): ModelWorld {
  const world = new ModelWorld(new Random('link'));
  world.logIn();
  world.calm();
  return world;
}

test('a link that dies without a word is left within 20 s, though the player calls nothing', () => {
  const world = loggedIn();
  const sinceMs = world.nowMs;
  while (world.client.state === 'ready') world.pass(60_000);
  assert.ok(world.nowMs - sinceMs <= 20_000, `${world.nowMs - sinceMs} ms`);
  const ticket = world.call();
  world.calm();
  assert.equal(world.settled.get(ticket)?.kind, 'done');
  assert.equal(world.urls.length, 2);
});

test('a quiet link whose gateway answers heartbeats is kept', () => {
  const world = loggedIn();
  for (let beat = 0; beat < 20; beat++) {
    world.pass(60_000);
    world.deliverUp(1, 'serve');
    world.deliverDown(1);
  }
  assert.ok(world.nowMs > 180_000);
  assert.equal(world.client.state, 'ready');
  assert.equal(world.urls.length, 1);
});

test('nobody is asked for a sign of life while the link brings something', () => {
  const world = loggedIn();
  for (let second = 0; second < 60; second++) {
    world.pass(1_000);
    world.client.heard(1, world.nowMs);
  }
  assert.deepEqual(world.wires.get(1)?.up, []);
});

test('a long answer that was announced is awaited for as long as a slow link takes', () => {
  const world = loggedIn();
  const ticket = world.call('mail.mine');
  const announced = formatPush(LONG_ANSWER_PUSH, JSON.stringify({ id: 2, bytes: 100_000 }));
  world.hear(1, announced);
  const untilMs = world.nowMs + 12_000;
  while (world.nowMs < untilMs) world.pass(untilMs - world.nowMs);
  world.calm();
  assert.equal(world.settled.get(ticket)?.kind, 'done');
  assert.equal(world.urls.length, 1);
});
