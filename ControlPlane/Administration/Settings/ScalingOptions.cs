using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>Capacity advice, and adding and removing servers.</summary>
internal sealed class ScalingOptions
{
    public const string Section = "Scaling";

    public const int MostPrimaries = 1000;

    /// <summary>Let approved plans resize the cluster. It needs a resize command, or a provisioner, which includes --allow-moves.</summary>
    public bool Allow { get; set; }

    /// <summary>The program that starts and stops servers. It runs without a shell.</summary>
    public string Command { get; set; } = "";

    /// <summary>The program that has the cluster's owner add or remove servers and move the slots. It runs without a shell.</summary>
    public string ResizeCommand { get; set; } = "";

    /// <summary>
    /// The resize command spreads a departing shard evenly over the others. If false, a scale-in needs memory for a whole shard on
    /// every server.
    /// </summary>
    public bool OwnerSpreadsSlots { get; set; }

    /// <summary>The Kubernetes StatefulSet of the servers, as NAMESPACE/NAME.</summary>
    public string StatefulSet { get; set; } = "";

    /// <summary>The kubeconfig file for that StatefulSet. Empty: the pod's service account.</summary>
    public string Kubeconfig { get; set; } = "";

    /// <summary>Existing servers that a scale-in may remove, separated by commas: "host:port" for a command, or pod names.</summary>
    public string HandedOver { get; set; } = "";

    /// <summary>The fewest primaries.</summary>
    [Range(3, MostPrimaries)]
    public int MinPrimaries { get; set; } = 3;

    /// <summary>The most primaries that a scale-out may reach.</summary>
    [Range(3, MostPrimaries)]
    public int MaxPrimaries { get; set; } = 32;

    /// <summary>Propose plans that remove servers.</summary>
    public bool ScaleIn { get; set; }

    /// <summary>The price of one server for an hour, in any currency; 0 shows no money.</summary>
    [Range(0.0, 1_000_000)]
    public double ServerHourPrice { get; set; }

    /// <summary>Model minutes to start and join a server. Measured times replace it; for an owner, only longer ones.</summary>
    [Range(0.0, 1440)]
    public double StartMinutes { get; set; } = 10;

    /// <summary>
    /// The limit in real seconds for each of starting, joining, removing and stopping servers, and for an owner's resize to make no
    /// progress.
    /// </summary>
    [Range(1, 86_400)]
    public int DeadlineSeconds { get; set; } = 900;

    /// <summary>The demo provisions its servers itself. Internal, so that it is no configuration key.</summary>
    internal bool HasOwnServers { get; set; }

    internal bool HasOwner => ResizeCommand.Length > 0;

    /// <summary>ShardConsole itself joins and removes servers, and moves the slots.</summary>
    internal bool ChangesMembers => Allow && !HasOwner;

    public IEnumerable<string> Problems()
    {
        var provisioners = new[] { Command, StatefulSet, ResizeCommand }.Count(value => value.Length > 0);
        if (Allow && provisioners != 1 && !HasOwnServers)
        {
            yield return "--allow-scaling needs either --provision-command PATH or --provision-statefulset NAMESPACE/NAME, "
                + "or else --resize-command PATH.";
        }

        if (StatefulSet.Length > 0 && StatefulSet.Split('/') is not [{ Length: > 0 }, { Length: > 0 }])
        {
            yield return $"--provision-statefulset {StatefulSet} is not of the form NAMESPACE/NAME.";
        }

        if (MinPrimaries > MaxPrimaries)
        {
            yield return $"--min-primaries {MinPrimaries} is above --max-primaries {MaxPrimaries}.";
        }
    }
}
