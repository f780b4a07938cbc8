// A cluster member built only on hashicorp/memberlist, used as the peer in interoperability tests. It prints events as JSON lines on
// standard output and reads one command per line from standard input. At end of input it exits immediately, simulating a crash.
//
//	broadcast TEXT               gossip a user message to all members
//	send NAME TEXT               send a user message to one member in a packet
//	reliable NAME TEXT           send a user message to one member on a stream
//	meta TEXT                    replace the metadata
//	join HOST:PORT ...           exchange state with these members
//	keyring add|use|remove KEY   change the key ring; KEY is in base64
//	leave                        leave gracefully and exit
//	stop N                       stop agent N of several, simulating a crash
//
// The events are those of `overlay-node gossip` (ready, join, leave, update, members, msg, joined, leaving), plus merge when a push/pull carries
// user state. Built by build.bash.
package main

import (
	"bufio"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
	"unicode/utf8"

	"github.com/hashicorp/memberlist"
)

type event map[string]interface{}

var printing sync.Mutex

// say prints an event of the named agent.
func (e event) say(kind string, agent string) {
	e["ev"], e["t"], e["agent"] = kind, time.Now().UnixNano()/int64(time.Millisecond), agent
	line, err := json.Marshal(e)
	if err != nil {
		log.Fatal(err)
	}
	printing.Lock()
	defer printing.Unlock()
	os.Stdout.Write(append(line, '\n'))
}

// bytes adds a value in hexadecimal, and also as text if it is valid UTF-8.
func (e event) bytes(field string, value []byte) event {
	e[field+"Hex"] = hex.EncodeToString(value)
	if utf8.Valid(value) {
		e[field] = string(value)
	}
	return e
}

func reason(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// agent is a cluster member. It implements memberlist's delegate interfaces.
type agent struct {
	name    string
	state   []byte
	meta    []byte
	lock    sync.Mutex // guards meta
	queue   memberlist.TransmitLimitedQueue
	members *memberlist.Memberlist
}

func (a *agent) node(kind string, n *memberlist.Node) {
	event{
		"name": n.Name, "addr": n.Address(), "state": n.State,
		"versions": []int{int(n.PMin), int(n.PMax), int(n.PCur), int(n.DMin), int(n.DMax), int(n.DCur)},
	}.bytes("meta", n.Meta).say(kind, a.name)
}

func (a *agent) NotifyJoin(n *memberlist.Node)   { a.node("join", n) }
func (a *agent) NotifyLeave(n *memberlist.Node)  { a.node("leave", n) }
func (a *agent) NotifyUpdate(n *memberlist.Node) { a.node("update", n) }

func (a *agent) NodeMeta(limit int) []byte {
	a.lock.Lock()
	defer a.lock.Unlock()
	return a.meta
}

func (a *agent) NotifyMsg(data []byte)       { event{}.bytes("data", data).say("msg", a.name) }
func (a *agent) LocalState(join bool) []byte { return a.state }
func (a *agent) MergeRemoteState(state []byte, join bool) {
	event{"join": join}.bytes("data", state).say("merge", a.name)
}
func (a *agent) GetBroadcasts(overhead, limit int) [][]byte {
	return a.queue.GetBroadcasts(overhead, limit)
}

// message is a user broadcast that is never invalidated by a later one.
type message []byte

func (m message) Invalidates(memberlist.Broadcast) bool { return false }
func (m message) Message() []byte                       { return m }
func (m message) Finished()                             {}

// obey executes one command line.
func (a *agent) obey(line string) error {
	word := strings.SplitN(line, " ", 2)
	rest := ""
	if len(word) == 2 {
		rest = word[1]
	}
	switch word[0] {
	case "broadcast":
		a.queue.QueueBroadcast(message(rest))
		return nil
	case "send", "reliable":
		to := strings.SplitN(rest, " ", 2)
		for _, n := range a.members.Members() {
			if len(to) == 2 && n.Name == to[0] {
				if word[0] == "send" {
					return a.members.SendBestEffort(n, []byte(to[1]))
				}
				return a.members.SendReliable(n, []byte(to[1]))
			}
		}
		return errors.New("no such member")
	case "meta":
		a.lock.Lock()
		a.meta = []byte(rest)
		a.lock.Unlock()
		return a.members.UpdateNode(5 * time.Second)
	case "join":
		a.join(strings.Fields(rest))
		return nil
	case "leave":
		a.leave()
		os.Exit(0)
	}
	return errors.New("unknown command")
}

func keyring(ring *memberlist.Keyring, words []string) error {
	if ring == nil || len(words) != 2 {
		return errors.New("keyring add|use|remove KEY, and it takes -keys")
	}
	key, err := base64.StdEncoding.DecodeString(words[1])
	if err != nil {
		return err
	}
	switch words[0] {
	case "add":
		return ring.AddKey(key)
	case "use":
		return ring.UseKey(key)
	case "remove":
		return ring.RemoveKey(key)
	}
	return errors.New("keyring add, use or remove")
}

func (a *agent) join(others []string) {
	n, err := a.members.Join(others)
	event{"n": n, "err": reason(err)}.say("joined", a.name)
}

func (a *agent) leave() {
	event{"err": reason(a.members.Leave(5 * time.Second))}.say("leaving", a.name)
	a.members.Shutdown()
}

func (a *agent) tellMembers() {
	list := []string{}
	for _, n := range a.members.Members() {
		list = append(list, n.Name+"="+n.Address())
	}
	event{"list": list, "health": a.members.GetHealthScore()}.say("members", a.name)
}

// This transport advertises its IPv4 address in 16 bytes, as memberlist's own transport does when it binds the wildcard address.
type longAddress struct{ *memberlist.NetTransport }

func (t longAddress) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	found, port, err := t.NetTransport.FinalAdvertiseAddr(ip, port)
	return found.To16(), port, err
}

func main() {
	name := flag.String("name", "n1", "member's name; of several, a number follows")
	count := flag.Int("count", 1, "members in this process")
	bind := flag.String("bind", "127.0.0.1", "address to bind")
	port := flag.Int("port", 0, "UDP and TCP port; 0 picks one")
	join := flag.String("join", "", "members to join, HOST:PORT, separated by commas")
	keys := flag.String("keys", "", "keys in base64, separated by commas, the primary first")
	meta := flag.String("meta", "", "metadata")
	state := flag.String("state", "", "user state for push/pull")
	profile := flag.String("profile", "local", "lan, wan or local")
	compress := flag.Bool("compress", true, "compress what is sent")
	protocol := flag.Int("protocol", 0, "protocol version to speak; 0: the library's own choice")
	pushPull := flag.Duration("pushpull", 0, "interval of push/pulls; 0: the profile's")
	retransmit := flag.Int("retransmit", 0, "how often news is sent, times log10 of the members; 0: the profile's")
	long := flag.Bool("long-address", false, "tell the IPv4 address in 16 bytes")
	quiet := flag.Bool("quiet", false, "do not tell the members each second")
	flag.Parse()

	var ring *memberlist.Keyring
	if *keys != "" {
		var decoded [][]byte
		for _, text := range strings.Split(*keys, ",") {
			key, err := base64.StdEncoding.DecodeString(text)
			if err != nil {
				log.Fatal("-keys: ", err)
			}
			decoded = append(decoded, key)
		}
		var err error
		if ring, err = memberlist.NewKeyring(decoded, decoded[0]); err != nil {
			log.Fatal("-keys: ", err)
		}
	}

	var agents []*agent
	for i := 0; i < *count; i++ {
		a := &agent{name: *name, state: []byte(*state), meta: []byte(*meta)}
		if *count > 1 {
			a.name += strconv.Itoa(i)
		}
		config := map[string]func() *memberlist.Config{
			"lan": memberlist.DefaultLANConfig, "wan": memberlist.DefaultWANConfig, "local": memberlist.DefaultLocalConfig,
		}[*profile]()
		config.Name, config.BindAddr, config.BindPort = a.name, *bind, *port
		config.AdvertiseAddr, config.AdvertisePort = *bind, *port
		config.EnableCompression, config.Keyring = *compress, ring
		config.Delegate, config.Events, config.LogOutput = a, a, os.Stderr
		if *long {
			transport, err := memberlist.NewNetTransport(&memberlist.NetTransportConfig{
				BindAddrs: []string{*bind}, BindPort: *port, Logger: log.New(os.Stderr, "", log.LstdFlags)})
			if err != nil {
				log.Fatal(err)
			}
			config.Transport = longAddress{transport}
			config.BindPort = transport.GetAutoBindPort()
			config.AdvertisePort = config.BindPort
		}
		if *pushPull != 0 {
			config.PushPullInterval = *pushPull
		}
		if *retransmit != 0 {
			config.RetransmitMult = *retransmit
		}
		if *protocol != 0 {
			config.ProtocolVersion = uint8(*protocol)
		}
		a.queue.RetransmitMult = 100 // enough to reach every member of a small cluster, because nobody relays it
		a.queue.NumNodes = func() int {
			if a.members == nil { // memberlist calls this during its own construction
				return 1
			}
			return a.members.NumMembers()
		}
		var err error
		if a.members, err = memberlist.Create(config); err != nil {
			log.Fatal(err)
		}
		agents = append(agents, a)
		self := a.members.LocalNode()
		event{"addr": net.JoinHostPort(self.Addr.String(), strconv.Itoa(int(self.Port)))}.say("ready", a.name)
		if *join != "" {
			a.join(strings.Split(*join, ","))
		} else if i > 0 {
			a.join([]string{agents[0].members.LocalNode().Address()})
		}
	}

	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGINT)
	lines := make(chan string)
	go func() {
		input := bufio.NewScanner(os.Stdin)
		for input.Scan() {
			lines <- input.Text()
		}
		if input.Err() != nil && input.Err() != io.EOF {
			log.Print(input.Err())
		}
		os.Exit(1) // the parent process has exited
	}()
	tick := time.NewTicker(time.Second)
	for {
		select {
		case <-stop:
			for _, a := range agents {
				a.leave()
			}
			return
		case line := <-lines:
			var err error
			words := strings.Fields(line)
			switch {
			case len(words) > 1 && words[0] == "keyring":
				err = keyring(ring, words[1:])
			case len(words) == 2 && words[0] == "stop":
				i, _ := strconv.Atoi(words[1])
				err = agents[i].members.Shutdown()
			default:
				err = agents[0].obey(line)
			}
			if err != nil {
				event{"command": strings.Join(words[:1], ""), "err": err.Error()}.say("refused", agents[0].name)
			}
		case <-tick.C:
			if !*quiet {
				for _, a := range agents {
					a.tellMembers()
				}
			}
		}
	}
}
