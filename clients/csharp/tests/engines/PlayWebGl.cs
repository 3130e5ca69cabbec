// Plays with the WebGL build of the library. Each call of the jslib goes to the test, which makes it in Chromium.
//
// `Browser.Call` takes the place of each `DllImport`. It writes one line of JSON, and waits for one.
using System;
using System.Linq;
using System.Threading.Tasks;
using BlueMarble;

internal static class Browser
{
    /// <summary>Arrays go as Base64, and return with what the function has written into them.</summary>
    public static int Call(string name, params object[] args)
    {
        JsonValue answer = Ask(name, args.Select(arg => arg is byte[] ? (JsonValue)Convert.ToBase64String((byte[])arg) : (int)arg).ToArray());
        foreach (byte[] bytes in args.OfType<byte[]>()) Convert.FromBase64String(answer["bytes"].AsString).CopyTo(bytes, 0);
        return (int)answer["result"].AsLong;
    }

    public static JsonValue Ask(string name, params JsonValue[] args)
    {
        Console.WriteLine(JsonValue.Object().With("name", name).With("args", JsonValue.List<JsonValue>(args, arg => arg)));
        return JsonValue.Parse(Console.ReadLine());
    }
}

internal static class PlayWebGl
{
    private static readonly Place Paris = Place.FromDegrees(48.8566, 2.3522);

    private static void Main(string[] words)
    {
        int patienceMs = int.Parse(words[0]);
        // An older build stored its guest only in PlayerPrefs. A build at another path finds those empty.
        string stored = new string('ü', 100);
        UnityEngine.PlayerPrefs.SetString("bluemarble.player", stored);
        Platform.DeviceStore().Read();
        UnityEngine.PlayerPrefs.DeleteAll();
        Show("another path: " + (Platform.DeviceStore().Read() == stored));
        Platform.DeviceStore().Write("");
        Show("forgotten: " + (Platform.DeviceStore().Read() == ""));
        // Bob's twin replaces him only at the same gateway, so each client stays with its own addresses.
        var patient = new ClientOptions { DeadlineMs = patienceMs, UnavailableMs = patienceMs, FindGateways = false };
        Client ann = new Client(patient, words[1], words[2]), bob = new Client(patient, words[3]), twin = new Client(patient, words[3]);
        Client.Run(() => Play(ann, bob, twin), ann, bob, twin);
    }

    private static async Task Play(Client ann, Client bob, Client twin)
    {
        (await ann.EnterAsync("webgl-ann", "correct horse")).OrThrow();
        (await bob.EnterAsync("webgl-bob", "correct horse 🐎 ü")).OrThrow();
        Outcome refused = await ann.CallAsync("trade.give", Gift(bob).With("größe🐎", 1));
        Show("text: " + refused.Reason + ", " + refused.Detail.Contains("größe🐎"));

        (await ann.Position.EnterAsync(Paris)).OrThrow();
        (await bob.Position.EnterAsync(Paris)).OrThrow();
        while (!(bob.Position.Others.Find(ann.Player)?.Place.Lat > Paris.Lat))
        {
            ann.Position.MoveTo(ann.Position.Place.Value.Offset(0, 0.02));
            await Task.Yield();
        }
        Show("binary: bob sees ann move");

        // The answer is lost with the connection, so the client repeats the gift.
        Browser.Ask("hide");
        var gift = ann.CallAsync("trade.give", Gift(bob));
        Browser.Ask("return");
        Show("hide: " + (await gift).OrThrow());

        Browser.Ask("kill");
        await Until(() => ann.State == ClientState.Connecting);
        Show("kill: " + (await ann.CallAsync("trade.give", Gift(bob))).OrThrow());

        await Until(() => bob.State == ClientState.Ready);
        (await twin.EnterAsync("webgl-bob", "correct horse 🐎 ü")).OrThrow();
        await Until(() => bob.State == ClientState.Replaced);
        Show("close code: bob is replaced");
        foreach (Client client in new[] { ann, bob, twin }) client.Dispose();
    }

    private static JsonValue Gift(Client to) => JsonValue.Object().With("to", to.Player).With("gold", 5).With("items", JsonValue.List());

    private static void Show(string shown) => Browser.Ask("show", shown);

    // The test ends a program that waits in vain.
    private static async Task Until(Func<bool> holds)
    {
        while (!holds()) await Task.Yield();
    }
}
