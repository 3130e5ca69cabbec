#if UNITY_5_3_OR_NEWER
using BlueMarble;
using UnityEngine;

// Put it on an empty GameObject. The arrow keys walk, and Space gives 5 gold to a player in sight.
public class Walk : MonoBehaviour
{
    public string[] gateways = { };   // Empty: the world on this machine.
    public string playerName = "";    // Empty: a new player for each run.
    public string password = "correct horse";

    static readonly Place Origin = Place.FromDegrees(48.8566, 2.3522);   // Paris is the scene's (0, 0, 0).
    Client client;
    WalkSample.World world;

    async void Start()
    {
        Application.runInBackground = true;
        GameObject.CreatePrimitive(PrimitiveType.Cube).transform.SetParent(transform, false);
        client = new Client(gateways);
        world = new WalkSample.World(client);
        world.Trade.OnReceived(gift => Debug.Log($"Player {gift.From} gave you {gift.Gold} gold."));
        client.Position.FigureCame += figure => figure.Tag = figure.IsMe ? null : GameObject.CreatePrimitive(figure.Thing == null ? PrimitiveType.Capsule : PrimitiveType.Sphere);
        client.Position.FigureWent += figure => Destroy((GameObject)figure.Tag);
        client.Position.Corrected += correction => transform.position = InScene(correction.Place);

        if (playerName == "") playerName = "walker" + Random.Range(0, 1000000000);
        Outcome entered = await client.EnterAsync(playerName, password);
        if (entered.IsDone) entered = await client.Position.EnterAsync(OnEarth(transform.position));
        Debug.Log($"{playerName} enters: {entered}");
    }

    void Update()
    {
        client.Pump();   // Answers, pushes and events arrive here.
        foreach (Figure figure in client.Position.Figures) if (figure.Tag is GameObject shown) shown.transform.position = InScene(figure.Place);
        if (client.Position.Place == null) return;
        transform.position += new Vector3(Input.GetAxis("Horizontal"), 0, Input.GetAxis("Vertical")) * (4 * Time.deltaTime);
        client.Position.MoveTo(OnEarth(transform.position));
        if (Input.GetKeyDown(KeyCode.Space) && client.Position.Others.Count > 0) Give(client.Position.Others[0].Player);
    }

    async void Give(long player)
    {
        var gave = await world.Trade.GiveAsync(to: player, gold: 5, items: new long[0]);
        Debug.Log(gave.IsDone ? $"You have {gave.Value.Gold} gold left." : $"The gift is {gave}");
    }

    void OnDestroy()
    {
        if (client == null) return;
        client.Dispose();
        foreach (Figure figure in client.Position.Figures) Destroy((GameObject)figure.Tag);
    }

    static Place OnEarth(Vector3 point) => Origin.Offset(east: point.x, north: point.z);

    static Vector3 InScene(Place place) => new Vector3(Origin.MetresTo(place).East, 0, Origin.MetresTo(place).North);
}
#endif
