// A real browser goes from the console to a provider on another site, and comes back signed in.
import assert from 'node:assert/strict';
import test from 'node:test';
import { emailMark } from '../../../src/host/staff/sign-in-marks.ts';
import { PROVIDER_PATH } from '../../../src/wire/console/session.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { openTestConsole } from '../../support/console-browser.ts';
import { CLIENT, TestIssuer } from '../../support/issuer.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

test(
  "the cookies survive the way through the provider, and the page's scripts can't read them",
  { skip: withoutBrowser },
  async (t) => {
    const [staffed, issuer] = [await StaffedWorld.open(t), await TestIssuer.open(t)];
    issuer.claims = { email: 'mara@example.com', email_verified: true };
    await staffed.keyOf('mara', { role: 'support', may: [emailMark('mara@example.com')] });
    const { address } = await openTestConsole(t, staffed, { provider: { issuer: issuer.address, client: CLIENT } });
    // For a browser, this is another site than the provider's 127.0.0.1.
    const { page } = await openWindow(await openBrowser(t), address.replace('127.0.0.1', 'localhost'));
    await page.locator(`a[href="${PROVIDER_PATH}"]`).click();
    await page.getByRole('button', { name: 'Sign out', exact: true }).waitFor();
    assert.match(await page.locator('body').innerText(), /mara/);
    assert.equal(await page.evaluate('document.cookie'), '');
  },
);
